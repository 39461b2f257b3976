// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bootserver answers machines and BMCs from the node records: boot scripts, kernels, ISO images, disk images, firmware and installers.
//
// # Usage
//
//	s := &bootserver.Server{Config: cfg, Addr: listener.Addr(), Store: store, Keys: keys, Cache: cache, Logger: log}
//	go http.Serve(listener, s.Handler())
//	url, err := s.ImageURL(n, img) // for the node's agent
//
// The server keeps nothing per node but what was read of a CD that boots, so any conductor answers a URL that another one has signed.
//
// # Rules that the manual leaves out
//
// An agent gets the first API address that applies: deploy.external_callback_url if its BMC boots it, agent_api_url, the URL in Keystone's
// catalog, public_endpoint, or api_listen. Without prefer_catalog_url, the catalog only replaces an address that machines cannot reach.
// A wildcard is replaced by the host at which the machine has asked for its boot script.
//
// A changed kernel or ramdisk is noticed within seconds, or within ten minutes if its server sends neither an ETag nor a date. A conductor
// that cannot get the file redirects the machine to the source, unless the URL holds a login or a signature. Keys of instance_info never
// affect the agent, because the user of a machine must not be able to change the program that erases its disks.
//
// A CD carries the first static addresses that exist: the node's network_data, those of its Neutron ports, or those of its deployment if it
// has no lessee. It stays inserted after a forced release, a failed power command, or a failure during a task of the BMC, but its URL stops working.
//
// # Concurrency
//
// A Server is safe for concurrent use.
//
// # Failure
//
// A URL works only while its node needs the file. A transient error is a 503, which agents and iPXE retry.
package bootserver
