apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ferrite
  namespace: ferrite
spec:
  replicas: 1
  template:
    spec:
      containers:
        - name: conductor
          env:
            - {name: FERRITE_JOIN, value: ""}
            - {name: FERRITE_BOOTSTRAP_EXPECT, value: "1"}
