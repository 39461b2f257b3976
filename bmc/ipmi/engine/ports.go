// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/netip"
	"sync"
)

// port is one of a shard's sockets. pyghmi, the engine of VirtualBMC, tells sessions apart by their source port, and takes any
// IPMI v1.5 request from that port for the session's end. Other clients have a socket for each session; a few for each shard do too.
type port uint8

const (
	mainPort      port = iota // nearly all traffic
	secondPort                // sessions with a BMC whose console has mainPort
	ungreetedPort             // sessions whose greeting got no answer (greeting.go)
	probePort                 // probes, and never a session
	portCount
)

// sockets are those of one shard, by port.
type sockets [portCount]transport

func openSockets(open func() (transport, error)) (sockets, error) {
	var all sockets
	for p := range all {
		sock, err := open()
		if err != nil {
			all.close()
			return sockets{}, err
		}
		all[p] = sock
	}
	return all, nil
}

func (s *sockets) flush() {
	for _, sock := range s {
		sock.flush()
	}
}

func (s *sockets) close() {
	for _, sock := range s {
		if sock != nil {
			_ = sock.close()
		}
	}
}

// freePort returns the port for a new session, which is not that of the BMC's console.
func (sh *shard) freePort(a netip.AddrPort) port {
	if l := sh.lineAt(a); l != nil && l.port == mainPort {
		return secondPort
	}
	return mainPort
}

// watch waits at a socket other than the main one, so that the shard's loop makes no system call for it while it is quiet.
// It lends each batch to the loop, and receives again when that has handled it.
func (sh *shard) watch(p port) {
	for {
		n, err := sh.socks[p].wait()

		sh.mu.Lock()
		if sh.closed {
			sh.mu.Unlock()
			return
		}
		sh.lent[p] = n
		sh.rouseLocked()

		if err != nil {
			sh.stats.socketErrors.Add(1)
		}
		if n > 0 {
			<-sh.returned[p]
		}
	}
}

// handleLent handles the batches that watch has lent, and gives them back.
func (sh *shard) handleLent(lent [portCount]int) {
	for p := range portCount {
		if lent[p] > 0 {
			sh.handleBatch(p, lent[p])
			sh.returned[p] <- struct{}{}
		}
	}
}

// handleBatch handles the n datagrams that a socket has received last.
func (sh *shard) handleBatch(p port, n int) {
	sh.arrival = p
	for i := range n {
		sh.packet(sh.socks[p].packet(i))
	}
}

// startWatchers starts watch for each socket but the main one. wait may be called when the sockets are closed.
func (sh *shard) startWatchers() (wait func()) {
	var watchers sync.WaitGroup
	for p := mainPort + 1; p < portCount; p++ {
		sh.returned[p] = make(chan struct{}, 1)
		watchers.Go(func() { sh.watch(p) })
	}

	return func() {
		for _, returned := range sh.returned[mainPort+1:] {
			close(returned)
		}
		watchers.Wait()
	}
}
