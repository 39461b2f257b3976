// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package sim simulates tens of thousands of BMCs on loopback that answer real IPMI v2.0 from one UDP socket.
//
// # Usage
//
//	cfg := sim.Defaults()       // 200 BMCs at 127.1.0.1 and up, UDP port 6230, power off
//	cfg.Control = "127.0.0.1:6231"
//	f, err := sim.New(cfg)      // binds
//	go f.Run(ctx)               // answers until ctx ends
//	f.BMC(3).SetPower(true)     // behind the conductor's back
//
// BMC number i answers at AddressBase + i. It speaks the RMCP presence ping, the sessionless commands, RMCP+ with cipher suites 3
// and 17, the chassis, session and boot option commands, and those of sensors and the event log (SetSensors, Change, LogEvent);
// anything else is answered 0xC1. The codec is written from the IPMI specification alone and shares nothing with bmc/ipmi, so that
// each checks the other; ipmitool and FreeIPMI check both (conformance_test.go).
//
// Faults are set in Config and through the handles: latency, jitter, loss, dead BMCs, refused power, a pulled plug. All randomness
// comes from Config.Seed. The control API offers the same over HTTP, on loopback only: GET / (summary), GET /bmcs/{i} (state and
// 64 of the last commands; Get Chassis Status is only counted), and PUT /bmcs/{i} with the keys of [ControlHelp] and [AccountHelp].
//
// With Config.Profile, machines take as long as real ones. A machine has a timer only while it shuts down.
//
// BMCs can exchange their addresses, and machines can get other boards, GUIDs and serial numbers (identity.go).
//
// Each BMC has Serial over LAN with a toy shell behind it, and faults of its own for that (SOLFault).
//
// With Config.Blades, the BMCs are blades behind chassis controllers, which pass Send Message on in the forms of [BridgeFault].
//
// # What a client can rely on
//
// Each message of a handshake is a new one, also when it is sent again: Open Session takes another slot, RAKP 1 gets another random
// number, RAKP 3 makes other keys. A chassis control or boot option that is sent again (same rqSeq and content within 5 s) is
// answered again but done once, and counted in Stats.Repeats. A BMC has Config.Sessions slots, keeps a silent session for 60 s and
// an unfinished handshake for 5 s. Boot flags live for 60 s unless parameter 3 keeps them; the next boot (on, cycle, reset) uses up
// one-time flags. A dead BMC forgets its sessions.
//
// # Concurrency
//
// One goroutine answers all packets and a second one sends delayed replies; handles may be used from anywhere meanwhile.
// A status costs about 5 us of CPU and no allocation, a live session about 1.4 KB.
//
// # Failure
//
// The error for a port in use names it. Datagrams for addresses outside 127/8 are dropped: the simulator can never act as a real
// BMC. Unauthenticated packets are dropped and counted, as a BMC does.
//
// # Design
//
// A client and a server that share a codec agree in every misreading of the specification. OpenIPMI's and go-ipmi's servers need a process
// or goroutines for each BMC, so they cannot stand in for a fleet.
package sim
