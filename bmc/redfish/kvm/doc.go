// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package kvm runs the containers that show a BMC's graphical console over VNC.
//
// # Usage
//
//	pool := kvm.New(cfg)
//	err := pool.Serve(viewer, kvm.App{Node: uuid, Name: "redfish-graphical", Info: info, Check: login}, readOnly)
//
// A container starts for its first viewer and is removed soon after the last one has left.
//
// The image gets APP=redfish-graphical and the BMC's login as JSON in APP_INFO. It must serve RFB 3.8 without authentication on port 5900.
//
// # Concurrency
//
// A Pool is safe for concurrent use. Viewers of the same App share one container.
//
// # Failure
//
// A viewer gets a short reason in the RFB handshake; the details go to the log. New removes the containers that a killed
// conductor of the same name has left.
//
// # Design
//
// The container's VNC server has no authentication. So it listens on loopback, on the conductor that has the viewer's WebSocket, and the
// viewer's input is not under a permit. Ironic stores vnc_host in the node, but the port must then be open to all conductors, and a stale
// address can lead to another node's screen. An address in driver_info would let a node's editor connect to any port that a conductor
// reaches.
package kvm
