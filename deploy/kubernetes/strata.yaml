# Strata as one pod with a disk of its own:
#
#   kubectl create secret generic strata-owner --from-literal=user=owner --from-literal=password=A-LONG-SECRET
#   kubectl apply -f deploy/kubernetes/strata.yaml
#
# Programs in the cluster reach S3 as http://strata:9000 and volumes as nbd://strata/NAME. One replica only: a
# data folder belongs to one server. strata-ceph.yaml runs several on a Ceph cluster.
apiVersion: v1
kind: Service
metadata:
  name: strata
  labels: {app.kubernetes.io/name: strata}
spec:
  selector: {app.kubernetes.io/name: strata}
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
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: strata
  labels: {app.kubernetes.io/name: strata}
spec:
  serviceName: strata
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: strata}
  template:
    metadata:
      labels: {app.kubernetes.io/name: strata}
    spec:
      terminationGracePeriodSeconds: 40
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
      volumes:
        - name: init
          configMap: {name: strata-init}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
