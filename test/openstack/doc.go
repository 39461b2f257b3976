// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package openstack takes servers through their life in a real cloud from Debian's packages, with three conductors behind HAProxy.
//
// # Usage
//
//	make openstack
//
// testdata/cloud.sh starts Keystone, Glance, Placement, Nova, Neutron and Cinder. The first servers are created with Ironic, and then moved.
// Machines are simulated, Cinder's driver stores nothing, and there is no switch or DHCP server.
// The tests judge by the machines' disks and BMCs and by the records of Neutron and Cinder.
//
// To keep a cloud between runs, leave "testdata/cloud.sh FOLDER" running in a terminal, and set OPENSTACK_CLOUD=FOLDER.
// The flag "-skip TestCloud/move" of go test leaves out the move, and "-run 'TestCloud/(boards|disks|lost)'" runs only the repairs.
//
// # Concurrency
//
// Everything listens on loopback, on ports from 22000, so a host has room for one run at a time. Servers live side by side.
//
// # Failure
//
// Each wait has a deadline. A failed run keeps its settings and logs, and names their folder. All processes end with the test, even if that
// is killed.
package openstack
