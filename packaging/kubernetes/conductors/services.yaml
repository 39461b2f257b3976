# The one address of the operator, agents, booting machines and BMCs.
apiVersion: v1
kind: Service
metadata:
  name: ferrite
spec:
  type: LoadBalancer
  # Conductors limit connections and failed logins for each client address, so they must see the real one.
  externalTrafficPolicy: Local
  ports:
    - {name: api, port: 6385, targetPort: api}
    - {name: boot, port: 6386, targetPort: boot}
    - {name: boot-tls, port: 6387, targetPort: boot-tls}
---
# The names by which conductors find each other. They need them before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: ferrite-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - {name: gossip, port: 7946, targetPort: gossip}
