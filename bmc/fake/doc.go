// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package fake is the driver without hardware: power is what the record says, everything works after a configured delay.
//
// # Usage
//
//	d := fake.New(fake.Config{PowerDelay: "2"})   // bmc.Driver of hardware type "fake-hardware"
//
// Delays are texts as in Ironic's [fake] options: "N" is N seconds, "A,B" is random between A and B and mostly near A
// (triangular).
//
// The only boot device is pxe. Unlike Ironic's fake nodes, these have virtual media, boot modes and an inventory. They take Redfish's
// steps for BIOS, RAID and firmware, and record the result: a volume of size MAX has 1000 GB, and the file name in a firmware URL
// becomes the version. The step vendor.log_passthrough accepts any arguments, and vendor.trigger_servicewait waits for an abort or the timeout.
//
// # Concurrency
//
// Its only state is the open serial lines; all methods may be called from anywhere.
//
// # Failure
//
// The driver refuses unknown values and steps, steps that lack their arguments, and secure boot without UEFI. A
// delay ends early when the context does.
package fake
