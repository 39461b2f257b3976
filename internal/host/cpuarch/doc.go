// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package cpuarch names processor architectures, reads the settings that differ between them, and recognizes what a boot program was built for.
//
// # Usage
//
//	arch := cpuarch.OfNode(n.Properties)                  // "aarch64", also for arm64
//	url := cpuarch.List{"arm64:http://h/kernel"}.Get(arch) // "http://h/kernel"
//	bad := cpuarch.Conflict(cpuarch.OfProgram(start), arch) // true if both are known and differ
//
// Everything is pure and safe for concurrent use. What cannot be recognized is "", and conflicts with nothing.
package cpuarch
