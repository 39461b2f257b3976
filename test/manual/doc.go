// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package manual holds the tests that run the manual's commands against the installed package.
//
// # Usage
//
// A scenario is a shell script in testdata/scenarios. It prepares what a page assumes, runs the page's blocks and checks their effect:
//
//	@run BACKUP.md TEXT     runs each command block of docs/guides/BACKUP.md that contains TEXT
//	@edit OLD => NEW        replaces a placeholder in the blocks of the preceding @run
//	@skip START => REASON   leaves out their lines that begin with START
//
// "go test" checks that no block is left out, and that none needs Go, which the hosts lack.
// "make manual" runs the scenarios, and needs root.
//
// # Concurrency
//
// Each scenario has its own hosts: overlays of the root file system with private networks and processes.
//
// # Failure
//
// A scenario ends at the first command that fails. Its processes and files vanish with its namespaces.
//
// # Design
//
// The manual's commands install packages, write to /etc and reach other hosts, and a test that rewrites them proves little. testscript is
// no shell, and containers or virtual machines need images and an engine. ssh and systemctl are stand-ins, and one scenario boots a real
// systemd.
package manual
