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
package neutron
