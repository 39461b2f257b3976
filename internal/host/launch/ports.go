// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package launch

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"syscall"
)

// The ports are below those that the kernel hands out, so no outgoing connection takes one between its choice and its use, or while its
// conductor is down.
const firstPort, portCount = 12000, 20000

var ports = struct {
	sync.Mutex
	next   int             // counted from firstPort
	claims [2000]io.Closer // of the latest ports; they keep other programs from choosing the same
}{next: rand.IntN(portCount)}

// Port returns a port that is free at a host for both TCP and UDP, and that no other caller has got.
func Port(host string) (int, error) {
	ports.Lock()
	defer ports.Unlock()
	for range portCount {
		ports.next++
		port, held := firstPort+ports.next%portCount, &ports.claims[ports.next%len(ports.claims)]
		if *held != nil {
			_ = (*held).Close()
		}
		var err error
		*held, err = claim(port)
		if err == nil {
			err = probe(net.JoinHostPort(host, strconv.Itoa(port)))
		}
		if !errors.Is(err, syscall.EADDRINUSE) {
			return port, err
		}
	}
	return 0, fmt.Errorf("no port of %s from %d to %d is free", host, firstPort, firstPort+portCount-1)
}

// Address is Port with its host.
func Address(host string) (string, error) {
	port, err := Port(host)
	return net.JoinHostPort(host, strconv.Itoa(port)), err
}

// claim binds an abstract socket that is named after a port. The kernel frees it when the program ends.
func claim(port int) (io.Closer, error) {
	return net.ListenPacket("unixgram", fmt.Sprint("@ferrite-port-", port))
}

// probe binds an address and frees it. No process is started meanwhile: until its exec, a child would keep the address bound.
func probe(address string) error {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	tcp, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	udp, err := net.ListenPacket("udp", address)
	if err == nil {
		err = udp.Close()
	}
	return errors.Join(err, tcp.Close())
}
