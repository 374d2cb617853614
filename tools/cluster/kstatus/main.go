// Reads one Kubernetes object as JSON from standard input, and prints its health as Flux computes it.
// The optional argument is the entry of `healthCheckExprs` for its kind, as JSON.
package main

import (
	"context"
	"encoding/json"
	"io"
	"log"
	"os"

	"github.com/fluxcd/cli-utils/pkg/kstatus/status"
	"github.com/fluxcd/pkg/apis/kustomize"
	"github.com/fluxcd/pkg/runtime/cel"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func compute(object *unstructured.Unstructured) (*status.Result, error) {
	if len(os.Args) < 2 {
		return status.Compute(object)
	}
	var expressions kustomize.HealthCheckExpressions
	if err := json.Unmarshal([]byte(os.Args[1]), &expressions); err != nil {
		return nil, err
	}
	evaluator, err := cel.NewStatusEvaluator(&expressions)
	if err != nil {
		return nil, err
	}
	return evaluator.Evaluate(context.Background(), object)
}

func main() {
	input, err := io.ReadAll(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	var object unstructured.Unstructured
	if err := object.UnmarshalJSON(input); err != nil {
		log.Fatal(err)
	}
	result, err := compute(&object)
	if err != nil {
		log.Fatal(err)
	}
	health := map[string]string{"status": result.Status.String(), "message": result.Message}
	if err := json.NewEncoder(os.Stdout).Encode(health); err != nil {
		log.Fatal(err)
	}
}
