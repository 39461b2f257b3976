// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package agents gives simulated machines a disk, firmware and a ramdisk whose agent behaves like ironic-python-agent.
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
// A machine that is switched on or reset boots from its boot device. It reads a virtual CD by ranges. From the network it asks
// BootURL/boot/mac/MAC for its iPXE script, follows the lines "kernel" and "initrd", and the agent follows the kernel's parameters:
// inventory if asked for, lookup, heartbeats at the times of the real one (test/ironic/agent.md sections 1 to 3). It takes the
// commands of sections 4 and 5, with their pitfalls. A disk that an image was written to boots without an agent, and so does an iSCSI
// volume that the script attaches with "sanhook". Control API: GET and PUT /bmcs/{i}/agent.
//
// With Config.Link, machines download their kernels, ramdisks and images, also those on a CD, through one shared [Link].
//
// A kernel with the parameter inst.ks or inst.stage2 is an installer, which follows a kickstart file.
//
// An empty virtual drive leads to a network boot. A script without a kernel, or a 404, leads to the disk. Without a boot device, a machine
// boots its disk if that has a system, and otherwise from the network.
//
// # Concurrency
//
// One HTTPS port answers for all agents: callback_url is https://127.0.0.1:PORT/a/3. An agent that waits has a timer and no
// goroutine, and takes about 2 KB. 64 requests at most are under way to the API and to boot servers.
//
// # Failure
//
// No request leaves loopback: remote kernels and images are assumed to match their checksums. The reason for a failed boot is in
// the machine's ledger, under "note". Faults of agents are in Config.Faults.
package agents
