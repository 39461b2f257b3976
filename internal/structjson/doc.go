// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package structjson encodes and decodes the structs that conductors exchange, as encoding/json does and several times as fast.
//
// # Usage
//
//	data, err := structjson.Append(nil, &n)  // the bytes of json.Marshal
//	data, err = structjson.AppendLean(nil, &n) // without any field that is zero
//	err = structjson.Unmarshal(data, &fresh)  // untyped numbers are float64, or json.Number where that would lose digits
//
// It handles only the common forms itself: no white space, names in their exact case, and strings without escapes. It hands every other value, or
// the whole text, to the library, which therefore decides what is valid. Property tests compare the two (docs/adr/0065).
//
// # Concurrency
//
// All functions may be called from any goroutine.
//
// # Failure
//
// The errors are the library's.
package structjson
