// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package direct installs and cleans machines through the agent in their ramdisk: Ironic's deploy interface "direct".
//
// # Usage
//
//	d := direct.Describe(&direct.Config{Kernel: "http://boot.example/kernel", Ramdisk: "http://boot.example/ramdisk"}) // a bmc.Descriptor
//
// The rules decide which step comes when, and switch the machine (node/step_parts.go). This package sends each step to the agent and polls its
// progress. The commands are in test/ironic/agent.md, sections 5 and 6.
//
// # Concurrency
//
// Everything is safe for concurrent use.
//
// # Failure
//
// A conductor that resumes a step that a lost conductor may have begun asks the agent first, which remembers its commands. If the agent has
// forgotten them, repeatable steps run again; the others end with an Unknown error.
//
// # Design
//
// A config drive holds secrets, so it travels inside write_image, over TLS with the agent's pinned certificate. The price is bandwidth,
// because the agent repeats the drive in each later answer.
//
// A lost RAID creation holds the node, because the stock agent cannot report its RAID configuration, and a repetition fails on the first
// attempt's partitions. A machine that goes off during a step is noticed only at the deadline, because firmware steps switch machines off
// themselves, and a boot at that moment can damage them.
package direct
