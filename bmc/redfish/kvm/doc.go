// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package kvm runs the containers that show a BMC's graphical console over VNC (ADR 40).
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
package kvm
