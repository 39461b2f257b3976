// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rotation decides how the password of a BMC is changed, so that none is lost and no account is locked (S26).
//
// # Usage
//
// After State.Begin, the owner commits the state, carries out its Action, and gives the Answer to State.After, until that returns
// another Verdict than GoOn. The stored password stays until the new one is proven.
//
//	Phase  Logs in with  If accepted                                              If refused
//	send   the stored    send the change; then prove, or wait after a clear no    prove
//	prove  the new       succeed                                                  wait, or send if nothing was sent
//	wait   the stored    repeat for five minutes and fail; after a no, fail now   prove
//
// Six rules hold:
//
//  1. It begins in send, or in prove if the node has a refused login or already stores this password.
//  2. Each login is committed as refused before it is tried. Acceptance clears the count, and an unsent login is taken back.
//     At two within an hour, the operation fails, and no other begins.
//  3. A pause separates the logins, except before the first of wait.
//  4. A takeover, or a login without an answer, repeats the phase.
//  5. Nothing else logs in meanwhile: see node.Node.LoginsReserved.
//  6. No other node has the same BMC host: package rules checks that.
//
// The change comes with a login of its own, right after the same password was accepted. It is counted only afterwards, so that
// a takeover finds two tries left, one for each password. If an earlier change may still take effect, it is counted first like any other.
//
// # Concurrency and failure
//
// The package is pure. Its test explores all answers of a BMC, with takeovers in between.
package rotation
