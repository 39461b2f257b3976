// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package jsonvalue decodes JSON without losing digits of long integers, and codes the structs that conductors exchange quickly.
//
// # Usage
//
//	var v map[string]any
//	err := jsonvalue.Unmarshal(data, &v) // a long integer is a json.Number, all others may be one
//	jsonvalue.Settle(v)                  // now only those that a float64 would round
//
//	data, err := jsonvalue.Append(nil, &n)    // the bytes of json.Marshal
//	data, err = jsonvalue.AppendLean(nil, &n) // without any field that is zero
//	err = jsonvalue.Decode(data, &fresh)      // Unmarshal, with the numbers settled
//
// These three handle only the common forms themselves: no white space, names in their exact case, and strings without escapes. They hand
// every other value, or the whole text, to the library, which therefore decides what is valid. Property tests compare the two.
//
// # Concurrency
//
// All functions may be called from any goroutine.
//
// # Failure
//
// What encoding/json refuses is refused.
//
// # Design
//
// This coder uses package unsafe. So it stays only while the JSON library in go.mod would cost a PATCH more than 10 % of its CPU, or a real
// node more than 10 % of its memory. In alternating runs of "bench api --deployed --bmcs 300", the library cost a PATCH 15 % more (the
// median of ten pairs, which ranged from 5 to 36 %). In "bench weight", it cost 2 % more memory.
package jsonvalue
