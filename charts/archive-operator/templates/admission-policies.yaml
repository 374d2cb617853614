{{- include "archive-operator.addValues" . }}
{{- if .Values.admissionPolicies.enabled }}
{{- $name := printf "%s-%s" .Release.Namespace (include "archive-operator.name" .) }}
{{- $operator := printf "system:serviceaccount:%s:%s" .Release.Namespace (include "archive-operator.serviceAccount" .) }}
{{- $operators := prepend .Values.admissionPolicies.otherOperators $operator | uniq | toJson }}
{{- $labels := include "archive-operator.labels" . }}
{{- $namespaces := include "archive-operator.watchNamespaces" . }}
# Rules that the schema cannot express, enforced by the API server itself without a webhook. One version is
# named, so that the API server type-checks the expressions; requests in other versions are converted to it first.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-storage-grows
  labels: {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [archivestream.io]
        apiVersions: [v1alpha1]
        operations: [UPDATE]
        resources: [archivenodes]
  variables:
    # Without a size in the spec, the status has the default that the archive was created with.
    - name: oldSize
      expression: >-
        has(oldObject.spec.storage) && has(oldObject.spec.storage.size) ? string(oldObject.spec.storage.size) :
        has(oldObject.status) && has(oldObject.status.storage) && has(oldObject.status.storage.requested) ?
        string(oldObject.status.storage.requested) : '10Gi'
    - name: isRemoved
      expression: >-
        has(oldObject.spec.storage) && has(oldObject.spec.storage.size) &&
        !(has(object.spec.storage) && has(object.spec.storage.size))
    # The volumes would keep their size, but an archive that is restored from the same manifest would get this one.
    - name: defaultSize
      expression: >-
        has(object.spec.ignoreDefaults) && 'storage' in object.spec.ignoreDefaults ? '10Gi' :
        string({{ ((.Values.archiveDefaults).storage).size | default "10Gi" | toJson }})
    # A size of up to 10Gi can be removed whatever the default is.
    - name: newSize
      expression: >-
        has(object.spec.storage) && has(object.spec.storage.size) ? string(object.spec.storage.size) :
        !variables.isRemoved ? variables.oldSize :
        quantity(variables.defaultSize).isGreaterThan(quantity('10Gi')) ? variables.defaultSize : '10Gi'
    # The smallest volume, once there is one: a growth that the StorageClass refused can be reverted. Before there is one,
    # any size is allowed; an object without a status has not been reconciled, and may adopt existing volumes.
    - name: capacity
      expression: >-
        !has(oldObject.status) || !has(oldObject.status.storage) ? variables.oldSize :
        has(oldObject.status.storage.capacity) ? string(oldObject.status.storage.capacity) : '0'
  validations:
    - expression: >-
        variables.newSize == variables.oldSize ||
        quantity(variables.newSize).compareTo(quantity(variables.oldSize)) >= 0 ||
        quantity(variables.newSize).compareTo(quantity(variables.capacity)) >= 0
      reason: Invalid
      messageExpression: >-
        'storage.size may only grow: set it to ' + variables.oldSize + ' or more, or make a new ArchiveNode' +
        (variables.isRemoved ? '. A manifest without storage.size asks for the default of ' + variables.defaultSize +
        ' (archiveDefaults.storage.size of the chart if it applies, else 10Gi)' : '')
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-discovered-peers
  labels: {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [archivestream.io]
        apiVersions: [v1alpha1]
        operations: [CREATE, UPDATE]
        resources: [federationpeers]
  matchConditions:
    - name: not-an-operator
      expression: {{ printf "!(request.userInfo.username in %s)" $operators | squote }}
    - name: discovered
      expression: "has(object.spec.origin) && object.spec.origin == 'Discovered'"
  variables:
    - name: originLabel
      expression: "has(object.metadata.labels) && 'archivestream.io/origin' in object.metadata.labels ? object.metadata.labels['archivestream.io/origin'] : ''"
    - name: oldOriginLabel
      expression: "oldObject != null && has(oldObject.metadata.labels) && 'archivestream.io/origin' in oldObject.metadata.labels ? oldObject.metadata.labels['archivestream.io/origin'] : ''"
  validations:
    - expression: "request.operation == 'UPDATE'"
      reason: Forbidden
      message: "origin Discovered is set by the operator only: remove spec.origin to write an authored peer"
    # dyn(): every field but admission, also those that later versions add.
    - expression: >-
        request.operation != 'UPDATE' || (
        dyn(object.spec).all(field, field == 'admission' || (field in dyn(oldObject.spec) && dyn(object.spec)[field] == dyn(oldObject.spec)[field])) &&
        dyn(oldObject.spec).all(field, field == 'admission' || field in dyn(object.spec)))
      reason: Forbidden
      message: "only spec.admission of a discovered peer may be changed: for other settings, create a FederationPeer with this nodeID"
    - expression: "request.operation != 'UPDATE' || variables.originLabel == variables.oldOriginLabel"
      reason: Forbidden
      message: "label archivestream.io/origin of a discovered peer is managed by the operator and cannot be changed"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-authored-spec
  labels: {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [archivestream.io]
        apiVersions: [v1alpha1]
        operations: [CREATE, UPDATE]
        resources: [archivenodes, federationpeers, syncpolicies, crawls, federationgroups, archivecollections]
  matchConditions:
    - name: an-operator
      expression: {{ printf "request.userInfo.username in %s" $operators | squote }}
    - name: authored
      expression: "!('origin' in dyn(object.spec)) || !(dyn(object.spec).origin in ['Discovered', 'Group'])"
  variables:
    - name: createsInvitedPeer
      expression: "oldObject == null && 'origin' in dyn(object.spec) && dyn(object.spec).origin == 'Invited'"
  validations:
    - expression: "variables.createsInvitedPeer || (oldObject != null && object.spec == oldObject.spec)"
      reason: Forbidden
      message: "spec belongs to the user who wrote it: the operator reports in status instead"
    # Once created, an invited peer belongs to the users too: the operator cannot change its spec. One that is restored
    # keeps its restrictions.
    - expression: >-
        !variables.createsInvitedPeer || (
        ['nodeID', 'invitedBy', 'admission'].all(field, field in dyn(object.spec)) &&
        dyn(object.spec).admission == 'Approved' &&
        dyn(object.spec).all(field, field in ['origin', 'admission', 'nodeID', 'invitedBy', 'displayName', 'endpoints', 'trust', 'suspend', 'roles']))
      reason: Forbidden
      message: "the operator creates an invited peer for one ArchiveNode only: approved, with nodeID and invitedBy, and without other settings"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-group-members
  labels: {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [archivestream.io]
        apiVersions: [v1alpha1]
        operations: [CREATE, UPDATE]
        resources: [federationpeers]
  matchConditions:
    - name: not-an-operator
      expression: {{ printf "!(request.userInfo.username in %s)" $operators | squote }}
    - name: member
      expression: "has(object.spec.origin) && object.spec.origin == 'Group'"
  validations:
    - expression: "request.operation == 'UPDATE' && object.spec == oldObject.spec"
      reason: Forbidden
      message: "a peer with origin Group shows what the archive reports: approve the member in the FederationGroup; to block it, create a FederationPeer with its nodeID"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-collection-quota
  labels: {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [archivestream.io]
        apiVersions: [v1alpha1]
        operations: [UPDATE]
        resources: [archivecollections]
  variables:
    - name: oldQuota
      expression: "has(oldObject.spec.quota) ? string(oldObject.spec.quota) : ''"
    - name: newQuota
      expression: "has(object.spec.quota) ? string(object.spec.quota) : ''"
  validations:
    # The subresource exists only as a name in roles.
    - expression: >-
        variables.newQuota == variables.oldQuota ||
        authorizer.group('archivestream.io').resource('archivecollections').subresource('quota')
        .namespace(request.namespace).name(request.name).check('update').allowed()
      reason: Forbidden
      message: "changing spec.quota needs the permission to update archivecollections/quota: restore the old value, or ask an administrator of the namespace"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-crawl-steps
  labels: {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [archivestream.io]
        apiVersions: [v1alpha1]
        operations: [CREATE, UPDATE]
        resources: [crawls]
  matchConditions:
    - name: has-steps
      expression: "has(object.spec.steps) && size(object.spec.steps) > 0"
  variables:
    # Seeds, logins and schedules decide where, as whom and how often the steps run.
    - name: onlySuspends
      expression: >-
        oldObject != null && has(object.spec.suspend) && object.spec.suspend &&
        dyn(object.spec).all(field, field == 'suspend' || (field in dyn(oldObject.spec) && dyn(object.spec)[field] == dyn(oldObject.spec)[field])) &&
        dyn(oldObject.spec).all(field, field in dyn(object.spec))
  validations:
    - expression: >-
        (oldObject != null && object.spec == oldObject.spec) || variables.onlySuspends ||
        authorizer.group('archivestream.io').resource('archivenodes').namespace(request.namespace).check('update').allowed()
      reason: Forbidden
      message: "steps can change a site, so a Crawl with spec.steps needs the permission to update archivenodes: remove the steps, or ask an administrator of the namespace"
{{- range list "storage-grows" "collection-quota" "crawl-steps" "discovered-peers" "group-members" "authored-spec" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}-{{ . }}
  labels: {{- $labels | nindent 4 }}
spec:
  policyName: {{ $name }}-{{ . }}
  validationActions: [Deny]
  {{- with $namespaces }}
  matchResources:
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: In
          values: {{- splitList "," . | toYaml | nindent 12 }}
  {{- end }}
{{- end }}
{{- end }}
