// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package failpoint lets tests stop an operation at the places below, in a build with the tag failpoints.
//
// A node's work blocks at the place given in the file that FAILPOINTS_FILE names ("PLACE
// COUNT"). Once COUNT nodes are blocked there, FILE.reached appears, and a test that waits for it may kill or suspend the process.
// Without the file they continue.
//
// A flow with an agent passes each place many times. Lines "PLACE PASS UUID" give each node its own place and the pass to block at, 1
// being the first; FILE.UUID appears when it blocks. Each line has its own counter: a word before UUID distinguishes otherwise equal
// lines.
//
//	before-intent  decided, not yet proposed
//	after-intent   committed, no effect started
//	in-step        a step of a driver is about to run
//	before-send    the permit is there, the command not yet with the driver
//	taken          the agent has accepted a step, which is not recorded yet
//	after-reply    the effect is over, its outcome not yet proposed
//	after-result   the outcome is committed, no caller answered yet
//
// FAILPOINTS_SPEED tells a conductor that the agents' heartbeats come so many times faster, as with the simulator's --agent-speed.
package failpoint
