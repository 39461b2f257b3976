// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package boot makes what machines ask for on their way into a ramdisk, from data and when they ask: there is no file to keep up to date.
//
// # Usage
//
//	h := boot.Handler{Machines: conductor, Keys: keys, URL: "http://boot.example:6386"} // "" = wherever the machine has asked
//	http.Handle("/boot/", h)
//	lines, err := boot.Dnsmasq("http://boot.example:6386", "192.0.2.1") // for the site's DHCP server
//	text, err := boot.GRUB(params)                                      // for a CD with /vmlinuz and /initrd
//
//	GET /boot/ipxe                    the first script: it tries each network card
//	GET /boot/ipxe.efi                iPXE itself, for firmware that boots by HTTP
//	GET /boot/mac/52-54-00-00-00-01   what the machine with this card boots now
//	GET /boot/NODE/SIG/kernel         and ramdisk: from a file, or by a redirect
//
// Template builds one ISO image for many nodes, and OpenISO puts a node's parameters into it. ServeTFTP and ProxyDHCP get firmware to iPXE.
//
// A machine that nobody knows gets 404, one that should boot from its disk the command to go on: no ramdisk by accident. While nobody can
// tell, it is told to come again.
//
// # Concurrency
//
// Everything is safe for concurrent use.
//
// # Failure
//
// Parameters that would say something else in a script are refused and named. What goes wrong with a request is answered in the plain
// words that iPXE shows on the machine's screen.
package boot
