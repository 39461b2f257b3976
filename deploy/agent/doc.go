// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package agent talks to ironic-python-agent, which runs in a machine's ramdisk and does there what a step asks for.
//
// # Usage
//
//	agents := agent.New(agent.Defaults())
//	a, err := agents.At(agent.Address{URL: callbackURL, Certificate: pem, Token: token, Version: "11.9.0"}) // as its heartbeat said
//	said, err := a.Commands(ctx)                                   // its commands since its start, and the start time
//	c, err := a.Tell(ctx, "clean.execute_clean_step", params, nil) // answers at once; quick commands have ended by then
//	c, err = a.Wait(ctx, c.ID)                                     // until it has ended
//
// The protocol is in test/ironic/agent.md, sections 4, 5 and 7.
//
// # Rules for callers
//
// List the commands before resending one whose outcome was lost. A command whose token was refused is not to be
// sent again before the node's record was reread.
//
// # Concurrency
//
// Everything is safe for concurrent use. An agent that is busy has one kept connection; it is closed when nothing was asked for
// Config.Idle. An Agent costs nothing by itself and need not be kept or closed.
//
// # Failure
//
// Each error is an *Error, whose Kind says what to do next, and whose Sent says whether the agent may have got the request.
// Neither tokens nor command arguments are in its text. A command's own failure is no error here: see Command.Err.
package agent
