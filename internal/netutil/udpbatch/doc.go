// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package udpbatch sends and receives UDP datagrams many at a time on one socket, without allocations.
//
// # Usage
//
//	c, err := udpbatch.Listen("0.0.0.0:0", udpbatch.Options{})
//	b := udpbatch.NewBatch(64)
//	n, err := c.Recv(b)              // b.Msgs[:n]: Data(), Peer, Local
//	b.Msgs[0].Set(peer, local, data)
//	err = c.Send(b, 1)
//
// On Linux it uses recvmmsg and sendmmsg (about half the CPU of one system call a datagram); elsewhere the
// portable calls of package net. IPv4 alone gets batches; other addresses go one by one. A Gate (Linux) is how it waits, and
// how others wait for a socket of their own, without the runtime being woken by every datagram.
//
// # Concurrency
//
// One goroutine receives and one sends at a time, each with a Batch of its own.
//
// # Failure
//
// A datagram that cannot be sent (no route, buffer full) is dropped: UDP promises no more.
//
// # Design
//
// The package makes these system calls itself, because the batches of golang.org/x/net/ipv4 allocate for each datagram (P1), and io_uring
// is often forbidden in containers. It reports each datagram's local address, so that one socket can simulate many BMCs. The IPMI engine
// has a variant that builds packets in place, also for IPv6.
//
// Go's poller wakes a thread for each datagram, and its monitor takes the processor from a system call as long as a batch. So a socket is
// in an epoll set only while a goroutine waits to read, and batches use RawSyscall. The garbage collector may have to wait for one batch,
// but a thread that blocked in the call would hold a processor that others need. Datagrams set Don't Fragment, so that the kernel need not
// number them.
package udpbatch
