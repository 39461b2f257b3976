# Outgoing connections stay open, because only your site knows its BMCs, agents and image servers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ferrite
  namespace: ferrite
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: ferrite}
  policyTypes: [Ingress]
  ingress:
    # The operator, agents, booting machines and BMCs. Add "from" to narrow it to your networks.
    - ports:
        - {port: api}
        - {port: boot}
        - {port: boot-tls}
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: ferrite}
      ports:
        - {port: gossip}
        - {port: gossip-udp, protocol: UDP}
        - {port: raft}
        - {port: remote}
        - {port: nats-routes}
