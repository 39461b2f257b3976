// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package seal encrypts secrets with the cluster key (L3), and records in a data folder which key that is.
//
// # Usage
//
//	ring, err := seal.NewRing(key, older)           // the first seals, all open
//	fields, err := ring.SealMap(uuid, "Extra", m)   // the values of secret keys, at any depth
//	v, err := ring.Open(uuid, "Extra/password", s)  // a sealed value opens in its own place only
//	err = seal.CheckFolder(dir, ring)               // is this folder sealed with it?
//
// While a key is being rotated the folder holds the old and the new one, each sealed with the other (rotation.go): it opens with either.
//
// # Concurrency
//
// A Ring may be used from any goroutine; only one at a time may change its keys.
//
// # Failure
//
// A *WrongKey has the fingerprints of the needed and the available keys. No error reveals a key.
package seal
