// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package simcloud is a small OpenStack cloud for tests and benches: servers shaped like Keystone, Glance, Neutron and Cinder, with faults.
//
//	cloud := simcloud.Start(t) // on loopback; New gives an http.Handler, and Client reaches it without a socket
//	network := cloud.AddNetwork(simcloud.Network{Name: "provisioning", Physnet: "physnet1"})
//	cloud.Inject(simcloud.Fault{Route: "POST ports", Lost: true})
//	... // sign in at cloud.AuthURL() as ServiceUser, with Password, in ServiceProject
//	writes := cloud.Count(simcloud.Neutron, "POST ports", "PUT ports/{id}")
//
// It shares no code with the clients, so that each checks the other. For who may do what, see [Policies]. Answers and errors follow Keystone 22, Glance 25
// and Neutron 21 with ML2. As there, nothing prevents a switch port from being bound in two networks; [Cloud.Conflicts] reports it.
//
// Neutron stores a change, then configures the [Switch] as networking-generic-switch does, and then answers. It goes on when its caller has
// gone. So only the switch shows which network a machine is in:
//
//	cloud.Switch().Inject(simcloud.SwitchFault{Action: simcloud.Plug, Delay: 35 * time.Second})
//	in := cloud.Switch().Network("0a:00:00:00:00:01/Ethernet1")
//
// All methods are safe for concurrent use, and return copies. Each call is stored at once, under one lock. Hooks, the switch and the delays
// of faults run outside that lock. All time comes from package time, so a cloud that is made in a synctest bubble uses its clock.
package simcloud
