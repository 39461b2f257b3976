// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package neutron has the network interfaces flat and neutron, which put a machine into the network that its flow needs.
//
// # Usage
//
//	descriptor := neutron.Describe(&cfg) // without an account, flat only records VIFs, and no driver serves neutron
//	findings := neutron.Check(ctx, cfg)  // read-only
//
// Each part of a flow is a goal: these ports are bound to the node, and no others. It reads Neutron first, takes away what is too much,
// and only then adds what is missing. So any owner may repeat it, whatever has changed since. The conductor's own ports are found by the
// node that they are bound to, and not by a record that a crash could lose.
//
// A network that is given by name is looked up only in projects that the operator has chosen; the log remembers them (see [Origin]).
//
// # Concurrency
//
// The drivers keep no state about nodes. Each write follows a check of the permit, and PUT and DELETE name the revision that they have
// read, so a former owner's late write is refused. A late POST cannot be fenced: each part removes what it finds of one.
//
// A revision does not fence the switch. So a write that reaches one is awaited for neutron.switch_timeout, and if its answer is lost, no
// other is sent until that time has passed. A step that ends sooner reports the rest, and the rules make the next step wait.
//
// # Failure
//
// Temporary failures are retried until neutron.retry_timeout has passed. Errors name the call and Neutron's answer.
//
// # The account
//
// It needs the role admin to see physical networks, segments and other projects' security groups, and in Zed to work with any port. It
// needs the role service to write binding:profile, except in Zed.
//
// # Rare cases
//
// An attached VIF is bound at once if its node is active, or in a service without an agent. A request for a busy node waits 45 s, and then
// gets 503. A VIF whose detach Neutron does not answer stays listed, and is bound again. Deleting a port changes nothing in Neutron, so a
// deletion that would leave a Neutron port behind needs maintenance.
//
// A power-on or reboot renews outdated DHCP options first, and goes on if Neutron is unreachable for ten seconds. Only an instance that
// boots from a volume and was moved from Ironic cannot start without Neutron.
//
// Static network data has addresses, routes, DNS servers and the MTU. A node's own network_data wins, and a ready-made deploy_iso gets
// none. Unlike in Ironic, a config drive's data is not replaced if it only lacks an MTU.
//
// # Design
//
// Ferrite cannot read the switch, and after a lost answer Neutron's database says nothing about the VLAN, so only waiting is safe (S18). Of
// the statuses from 500 up, only Neutron's own 503 counts as an answer, because proxies and switch drivers give up on work that goes on.
// The intent of a phase is the record of its writes, because a commit before and after each would cost every deployment six more.
//
// Waiting does not help if Neutron hides a failed unplug, or dies before it reaches the switch. Other clients are not ordered either:
// Nova's deletion of a port can overtake the plug.
package neutron
