// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package command encodes the node requests and replies that conductors exchange.
//
// # Usage
//
// EncodeRequest and DecodeRequest handle requests, EncodeReply and DecodeReply handle replies. A message has its MsgName as its type; every
// message of packages node and inventory that a client can cause is known here.
//
// # Concurrency
//
// Functions without state.
//
// # Failure
//
// An unknown message is refused by name, so a version mismatch yields an "upgrade" error instead of a misread request.
package command
