# Strata as three pods without disks, on a Ceph cluster. docs/guides/ceph.md makes the pool and the keyring; then:
#
#   kubectl create secret generic strata-owner --from-literal=user=owner --from-literal=password=A-LONG-SECRET
#   kubectl create secret generic strata-ceph --from-file=/etc/ceph/ceph.conf \
#     --from-file=/etc/ceph/ceph.client.strata.keyring
#   kubectl apply -f deploy/kubernetes/strata-ceph.yaml
#
# Programs in the cluster reach S3 as http://strata:9000 and volumes as nbd://strata/NAME, as with strata.yaml.
# A pod may be replaced at any time, so make volumes by EC2's calls, by the CSI driver or with `--on ceph`.
apiVersion: v1
kind: Service
metadata:
  name: strata
  labels: {app.kubernetes.io/name: strata}
spec:
  selector: {app.kubernetes.io/name: strata}
  # Any pod answers any HTTP request. But one server writes to a volume at a time, so all NBD connections of a client
  # must reach the same pod.
  sessionAffinity: ClientIP
  sessionAffinityConfig: {clientIP: {timeoutSeconds: 86400}}
  ports:
    - {name: s3, port: 9000, targetPort: s3}
    - {name: nbd, port: 10809, targetPort: nbd}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: strata-init
data:
  init.toml: |
    [[buckets]]
    name = "uploads"
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: strata
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: strata}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: strata
  labels: {app.kubernetes.io/name: strata}
spec:
  replicas: 3
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app.kubernetes.io/name: strata}
  template:
    metadata:
      labels: {app.kubernetes.io/name: strata}
    spec:
      terminationGracePeriodSeconds: 40
      automountServiceAccountToken: false
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: strata}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: strata
          image: localhost/strata:latest
          imagePullPolicy: IfNotPresent
          env:
            - name: STRATA_ROOT_USER
              valueFrom: {secretKeyRef: {name: strata-owner, key: user}}
            - name: STRATA_ROOT_PASSWORD
              valueFrom: {secretKeyRef: {name: strata-owner, key: password}}
            - {name: STRATA_STORE, value: "ceph:strata"}
            - {name: CEPH_ARGS, value: --id strata}
            - {name: STRATA_INIT, value: /etc/strata/init.toml}
            - {name: STRATA_LOG_FORMAT, value: json}
          ports:
            - {name: s3, containerPort: 9000}
            - {name: admin, containerPort: 9001}
            - {name: nbd, containerPort: 10809}
          startupProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 3
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            timeoutSeconds: 10
            failureThreshold: 6
          resources:
            requests: {cpu: 250m, memory: 256Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: init, mountPath: /etc/strata}
            - {name: ceph, mountPath: /etc/ceph, readOnly: true}
      volumes:
        - name: data
          emptyDir: {}
        - name: init
          configMap: {name: strata-init}
        - name: ceph
          secret: {secretName: strata-ceph, defaultMode: 288}  # r--r-----
