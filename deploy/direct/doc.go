// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package direct installs and cleans machines through the agent in their ramdisk: Ironic's deploy interface "direct".
//
// # Usage
//
//	d := direct.New(direct.Config{Kernel: "http://boot.example/kernel", Ramdisk: "http://boot.example/ramdisk"})   // a *bmc.Driver
//
// The rules decide which step comes when, and switch the machine (node/parts.go). This package tells the agent what a step asks for, and
// asks it how that gets on. What the agent is told is in docs/ironic/agent.md, sections 5 and 6.
//
// # Concurrency
//
// Everything may be called from anywhere.
//
// # Failure
//
// A conductor that goes on with a step that a lost conductor may have begun asks the agent first, which remembers what it was told. Where it
// cannot tell any more, steps that may be repeated are; the others end with an error that is Unknown.
package direct
