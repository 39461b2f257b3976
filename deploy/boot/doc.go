// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package boot generates, on request, the files that machines need to boot a ramdisk: there is no file to keep up to date.
//
// # Usage
//
//	h := boot.Handler{Machines: conductor, Keys: keys, URL: "http://boot.example:6386"} // "" = wherever the machine has asked
//	http.Handle("/boot/", h)
//	lines, err := boot.Dnsmasq("http://boot.example:6386", "192.0.2.1", nil) // for the site's DHCP server
//	text, err := boot.GRUB(params)                                      // for a CD with /vmlinuz and /initrd
//
//	GET /boot/ipxe                    the first script: it tries each network card
//	GET /boot/ipxe.efi                iPXE itself, for firmware that boots by HTTP; aa64.efi for ARM64
//	GET /boot/mac/52-54-00-00-00-01   what the machine with this card boots now; iPXE adds its architecture and identity
//	GET /boot/NODE/SIG/kernel         ramdisk and live.iso: as Machines opens them, or by a redirect
//
// Template builds one ISO image for many nodes, and OpenISO puts a node's parameters into it. ServeTFTP and ProxyDHCP get firmware to iPXE.
//
// An unknown machine gets 404, one that should boot from its disk an exit command: no ramdisk by accident. While the lookup fails, the
// machine is told to retry.
//
// # Concurrency
//
// Everything is safe for concurrent use.
//
// # Failure
//
// Parameters that would change the meaning of a script are refused and named. A failed request is answered in the plain
// words that iPXE shows on the machine's screen.
//
// # Design
//
// One ISO template serves all nodes, because an image for each node costs time and disk, and only one conductor would have it. The CD
// carries the agent's token, which the agent would otherwise take from a lookup without authentication. The token is committed before the
// CD is inserted, because some BMCs copy the image at once. BIOS mode has a second template, so that UEFI sites need no ISOLINUX.
package boot
