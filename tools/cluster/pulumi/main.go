// Pulumi's Kubernetes provider. The published main package embeds generated files that the module does not contain: the
// package schema and the Terraform mapping. Only code generators read them, so they are empty here.
package main

import (
	"github.com/pulumi/pulumi-kubernetes/provider/v4/pkg/provider"
	"github.com/pulumi/pulumi-kubernetes/provider/v4/pkg/version"
)

func main() {
	provider.Serve("kubernetes", version.Version, []byte("{}"), []byte("{}"))
}
