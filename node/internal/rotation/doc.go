// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rotation decides how the password of a BMC is changed, so that none is lost and no account is locked (S26).
//
// # Usage
//
// After State.Begin, the owner commits the state, carries out its Action, and gives the Outcome to State.After, until that returns
// another Verdict than GoOn. The stored password stays until the new one is proven.
//
//	Phase  Logs in with  If accepted                                              If refused
//	send   the stored    send the change; then prove, or wait after a clear no    prove
//	prove  the new       succeed                                                  wait, or send if nothing was sent
//	wait   the stored    repeat for five minutes and fail; after a no, fail now   prove
//
// Six rules hold:
//
//  1. It begins in send, or in prove if the stored password was refused last.
//  2. A refusal adds to the account's count, and an accepted login clears it. No login is tried while the count is spent (S28).
//  3. A pause separates the logins, except before the first of wait.
//  4. A login without an answer repeats the phase, and counts for nothing. A change without an answer is sent again in wait.
//  5. A login that a takeover has cut off counts as refused, because its answer may have come.
//  6. Nothing else logs in meanwhile, and no other node has the same BMC host: packages actors and rules see to that.
//
// # Concurrency and failure
//
// The package is pure. Its test explores all answers of a BMC, with takeovers in between.
package rotation
