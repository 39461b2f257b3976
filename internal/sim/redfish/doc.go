// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package redfish serves the machines of package sim over Redfish, with the quirks of five vendors.
//
// # Usage
//
//	s, err := redfish.New(redfish.Config{Listen: ":8443"}, fleet)
//	go s.Run(ctx)
//	s.URL(3)                          // https://127.1.0.4:8443
//	s.BMC(3).SetFault(redfish.Drip)
//
// One listener serves all BMCs: the local address of a connection selects one. Power, boot device, identify light, password,
// latency and death are shared with the IPMI side. The package shares no code with bmc/redfish, and sushy and redfishtool check it.
//
// # Concurrency
//
// Each connection has a goroutine, and a BMC handles one request at a time. All methods may be called from any goroutine.
//
// # Failure
//
// Connections to addresses outside the fleet are closed. Images are fetched and events are pushed on loopback only.
package redfish
