// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package test drives the real binary with real clients: the baremetal CLI, NATS subscribers, simulated BMCs that speak
// real IPMI, signals and kill -9.
//
// # Usage
//
//	go test -short ./test   # TestSmoke and the checks of the source, which need only Go
//	go test ./test
//	make chaos
//
// A nemesis kills, pauses, ends, upgrades and cuts off real conductors under load, fills their disks and cuts their power
// (NEMESIS=1, or make chaos-short); the long form of that, with 2,000 machines, three and five conductors, is make chaos.
// That also closes a port, blocks the log output and steps the clock, with three conductors and with a pair.
// It starts a cluster on slow disks (SYNC_DELAY=1s, with strace), and closes its gossip port (with nft).
// Where there are no network namespaces, or with NEMESIS_SWITCH=1, a build with simulated partitions (netfault) is used instead.
// NEMESIS_SEED=n repeats the same faults, NEMESIS_ONLY=part,kill only some of them.
//
// Conductors are also killed and paused at exact points of an operation or a deployment (FAILPOINTS_BIN, or a build made
// here): at some places, and with FERRITE_LONG=1 at every one that a flow passes.
//
// In a simulated cloud (simcloud_*_test.go), Nova's calls take servers through their life while services fail and the owner is killed
// before and after each write to a service, and at each kind of read. FERRITE_LONG=1 adds the repetitions of reads.
//
// # Concurrency
//
// Each test has processes, ports and folders of its own.
//
// # Failure
//
// A missing tool fails a test with the line that installs it. Only what needs root (power cuts, full disks, a conductor
// without any network) is skipped without it, and says so.
package test
