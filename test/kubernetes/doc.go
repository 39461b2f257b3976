// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package kubernetes checks the manifests of packaging/kubernetes, and runs the conductors that they describe.
//
// # Usage
//
//	make kubernetes
//
// A real kube-apiserver with etcd validates the manifests and returns them with its defaults. There is no kubelet and no image. The test
// gives each pod a root folder and a network namespace, and runs the static binary there with the pod's user, command, environment, files
// and probes. A TCP proxy stands for the load balancer, and /etc/hosts for the cluster's DNS. Machines are simulated.
// The overlays and components are only validated, and dnsmasq checks its settings.
//
// # Concurrency
//
// The test needs root, and a network and mounts of its own, which make gives it. Nothing can reach it from outside.
//
// # Failure
//
// Each wait has a deadline. A failed run prints the end of each program's output. All processes end with the test, even if that is killed.
package kubernetes
