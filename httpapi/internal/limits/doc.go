// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package limits bounds the resources that the API's clients can consume. A Gate accepts the connections, a Conn charges bodies and
// responses to the memory budget, and a Slot admits a request to the store. A Gate is safe for concurrent use; a Conn belongs to
// its connection's goroutine.
//
// The first limits below are the fields of Limits and default to the settings api.max_* and
// api.*_timeout (docs/reference/config.md); Gate.Update changes them at runtime, except for two timeouts. The others are fixed, because a client
// cannot discover them. Refusals have Ironic's error form and are counted by reason (Stats); each 503 has Retry-After.
//
//	Limits.Page                  entries of a list; a client that asks for more gets this many
//	Limits.Connections           open at once, or half of the process's descriptors where that is less; the one idle for
//	                             longest makes room, or the new one gets 503
//	Limits.PerAddress            open at once from one IPv4 address or IPv6 /64; then 503
//	Limits.HeldBytes             bodies, their parsed form, and responses; then 503, before the body is read. One address
//	                             may hold half. The first 16 KB of each are free, so that small requests still work
//	Limits.CachedBytes           JSON of nodes that is kept between requests; further nodes are encoded each time
//	Limits.Working               requests at once that parse or read the store, three quarters of them bulk; others wait up to
//	                             ReadWait, then 503. Requests that wait for a node's owner do not count: the owner bounds those
//	Limits.HeaderTimeout         from the first byte to the whole header, however slowly it arrives; TLS handshake; then 408
//	Limits.BodyTimeout           from the header to the whole body; then 408
//	Limits.WriteTimeout          for the client to read the response; then the connection is reset
//	Limits.IdleTimeout           between two requests; then it is closed
//	watches, long polls          three quarters of Limits.Connections; then 503
//	header               16 KB   with the request line; 431
//	body                 1 MB    413; the log takes 512 KB of a change, notifications included: 400
//	provision request    96 MB   of them 1 MB beside the config drive; 413. A body above 1 MB is read once the caller is authorized,
//	                             and counts against its project's share of 96 MB instead of HeldBytes; it waits for room, then 503
//	JSON                 25 levels, 65536 values, numbers within float64, UTF-8 without byte order mark; 400
//	patch                500 operations, and no result deeper than 25 levels; 400
//	Content-Encoding     none; 415
//	framing              one length: both Content-Length and Transfer-Encoding, or one of them twice, are 400; HTTP/1
//	                     alone, others 505
//
// A duplicate key in a JSON object takes its last value, as in Ironic. A TLS client beyond the connection limit is closed without an
// answer. There are about as many goroutines as connections.
//
// # Priority
//
// Each route has a rank: commands to one machine come first, then reads and changes of one record, then bulk requests, which
// create records or read whole collections. The rank decides which requests are admitted under load (here for Limits.Working, at the nodes'
// owners for their limits) and the Retry-After of a 503. That is the rank's seconds, added again for each 1024 requests in the queue that
// refused it, and at most 60:
//
//	command   1    states, maintenance, boot device, NMI, vendor methods, identify, release, drain
//	record    2    one node, port or chassis, its traits, history, sensors ...; requests refused unread
//	bulk      5    POST and lists of nodes, ports and chassis; notifications, backup, summary
//
// A 429 says how long the address is locked out after wrong passwords.
package limits
