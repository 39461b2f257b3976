// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package agents gives simulated machines a disk, firmware and a ramdisk whose agent does as ironic-python-agent does.
//
// # Usage
//
//	fleet, err := sim.New(sim.Defaults())
//	cfg := agents.Defaults()
//	cfg.BootURL = "http://127.0.0.1:6386" // or APIURL alone: every boot from the network is one of the ramdisk
//	farm, err := agents.New(cfg, fleet)   // binds the agents' port
//	go fleet.Run(ctx)
//	go farm.Run(ctx)
//	farm.Look(3).Commands                 // what the agent of machine 3 was told, since the fleet is there
//
// A machine that is switched on or reset boots from its boot device. It reads a virtual CD by ranges.
// From the network it asks BootURL/boot/mac/MAC for its iPXE
// script, follows the lines "kernel" and "initrd", and the agent goes on by the kernel's parameters: inventory if asked for, lookup,
// heartbeats at the times of the real one (docs/ironic/agent.md sections 1 to 3). It takes the commands of sections 4 and 5, with
// their traps. A disk that an image was written to boots without an agent. Control API: GET and PUT /bmcs/{i}/agent.
//
// # Concurrency
//
// One HTTPS port answers for all agents: callback_url is https://127.0.0.1:PORT/a/3. An agent that waits has a timer and no
// goroutine, and takes about 2 KB. 64 requests at most are under way to the API and to boot servers.
//
// # Failure
//
// Nothing outside of loopback is ever asked: kernels and images from elsewhere are believed to be as their sums say. What stops a
// machine on its way up is in its ledger, under "note". Faults of agents are in Config.Faults.
package agents
