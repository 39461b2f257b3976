// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package memory is a persistence.Store without a disk, for tests and benches: the same state machine, encodings and errors as those of a
// conductor, and fault injection.
//
// # Usage
//
//	s := memory.New(memory.Options{})
//	s.SetHook(func(persistence.Tx) memory.Fault { return memory.Fault{Err: persistence.ErrUnknown, Applied: true} })
//	s.SetQuorum(false) // nothing can be written now
//
// # Concurrency
//
// All methods may be called from any goroutine. The store runs a goroutine only during a Submit, so it works in a synctest bubble.
//
// # Failure
//
// Only a hook or SetQuorum causes failures. An internal error is a bug and panics.
package memory
