// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"ferrite/deploy/boot"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// errKeptFromDisk is shown on the machine's screen.
var errKeptFromDisk = errors.New("the work on this machine has stopped, and the system on its disk must not start in this network")

// nodeOf finds the port with this address and its node, unless many machines have the address.
func (s *Server) nodeOf(ctx context.Context, mac string) (*node.Node, *inventory.Port, error) {
	store, err := s.Store()
	if err != nil {
		return nil, nil, err
	}
	if _, err := store.ReadIndex(ctx); err != nil {
		return nil, nil, err
	}
	key, _ := store.Holder("mac/" + mac)
	if port, ok := persistence.One[inventory.Port](store, key.ID); ok && !inventory.SharedMAC(mac) {
		if n, ok := store.Node(port.NodeUUID); ok {
			return n, port, nil
		}
	}
	return nil, nil, boot.ErrUnknown
}

// passesOver reports whether a card with pxe_enabled false is refused what its node boots from the network. It is answered like a card
// without a port, because iPXE then asks for the machine's other cards before it goes on to the disk.
func (s *Server) passesOver(n *node.Node, card *inventory.Port) bool {
	netboots := n.BootsAgent() || n.BootsInstance() || n.OffersInstaller()
	if card.PXEEnabled || !netboots {
		return false
	}
	store, err := s.Store()
	if err != nil {
		return true
	}
	mayBoot := func(p *inventory.Port) bool { return p.PXEEnabled && p.Identifying() }
	if slices.ContainsFunc(persistence.Of[inventory.Port](store, n.UUID), mayBoot) {
		s.Logger.Info("a card is not served, because its port has pxe_enabled false", "node", n.UUID, "mac", card.Address)
		return true
	}
	s.Logger.Warn("no port of the node has pxe_enabled, so all its cards are served: set it for the card that boots", "node", n.UUID, "mac", card.Address)
	return false
}

// Ramdisk says what the machine with this network card boots now.
func (s *Server) Ramdisk(ctx context.Context, mac string, client boot.Client) (boot.Ramdisk, error) {
	from := client.Addr
	n, card, err := s.nodeOf(ctx, mac)
	if errors.Is(err, boot.ErrUnknown) {
		s.Logger.Info("an unknown machine has asked what to boot", "mac", mac, "from", from)
		if n := s.standIn(client.Arch); n != nil {
			s.prefetch(n)
			params, err := s.params(ctx, n, true, client)
			return boot.Ramdisk{Node: unknownMachine, Params: params, Fallback: true}, err
		}
	}
	if err != nil {
		return boot.Ramdisk{}, err
	}
	agent := n.BootsAgent()
	s.Logger.Info("a machine has asked what to boot", "node", n.UUID, "mac", mac, "from", from, "agent", agent)
	if s.passesOver(n, card) {
		s.noteDisabledPort(n, card)
		return boot.Ramdisk{}, boot.ErrUnknown
	}
	if n.OffersInstaller() {
		return (&installers{s: s}).script(ctx, n, client, card.InOwnNetwork())
	}
	s.noteScript(ctx, n, from)
	if n.BootsVolume() {
		san, err := s.san(n)
		return boot.Ramdisk{Node: n.UUID, SAN: san}, err
	}
	if !agent && !n.BootsInstance() {
		mayBeInOurs := card.InOwnNetwork() || n.CleanUp().Ports // no record names the port of a lost answer
		if mayBeInOurs && n.KeptFromDisk() {                    // H4
			return boot.Ramdisk{}, errKeptFromDisk
		}
		return boot.Ramdisk{}, nil
	}
	if n.BootsInstance() && n.NetworkISO() != "" {
		s.Logger.Info("a machine fetches what it boots", "node", n.UUID, "part", string(boot.LiveISO), "from", from)
		return boot.Ramdisk{Node: n.UUID, LiveISO: true}, nil
	}
	n = asReported(n, client.Arch)
	if kernel, _ := s.BootFiles(n); kernel == "" && client.Arch != "" {
		err := fmt.Errorf("there is no kernel for %s: %s", client.Arch, kernelAdvice(n.BootsInstance(), false, client.Arch))
		s.refuseMachine(n, err)
		return boot.Ramdisk{}, err
	}
	s.prefetch(n)
	params, err := s.params(ctx, n, n.Inspects(), client)
	return boot.Ramdisk{Node: n.UUID, Params: params}, err
}

// Open returns the kernel, ramdisk or ISO image of a node that boots an agent or a ramdisk instance.
func (s *Server) Open(ctx context.Context, uuid string, part boot.Part, client boot.Client) (boot.File, error) {
	from := client.Addr
	if part == boot.Trust {
		return s.openTrust()
	}
	store, err := s.Store()
	if err != nil {
		return boot.File{}, err
	}
	n, ok := store.Node(uuid)
	bootsFiles := ok && (n.BootsAgent() || n.BootsInstance())
	if uuid == unknownMachine {
		n = s.standIn(client.Arch)
	} else if !bootsFiles || n.BootsVolume() {
		n = nil
	}
	if n == nil {
		return boot.File{}, boot.ErrUnknown
	}
	if part == boot.LiveISO {
		return s.openLiveISO(ctx, n)
	}
	n = asReported(n, client.Arch)
	s.Logger.Info("a machine fetches what it boots", "node", n.UUID, "part", string(part), "from", from)
	source, ramdisk := s.BootFiles(n)
	if part == boot.Initrd {
		source = ramdisk
	}
	var f boot.File
	if node.GlanceID(source) != "" {
		f, err = s.openFromGlance(ctx, n, source)
	} else {
		f, err = s.openBootFile(ctx, source)
	}
	if err == nil && part == boot.Kernel {
		err = s.checkKernel(n, f, client.Arch)
	}
	if err == nil && part == boot.Initrd && uuid != unknownMachine { // the agent's time to start does not include the download
		s.noteProgress(n, node.BootProgress{Stage: node.BootRamdisk, From: from, Redirected: f.URL != ""})
		s.followDownload(n, f, from)
	}
	return f, err
}

// openLiveISO returns the ISO image of a ramdisk instance. It logs nothing, because iPXE reads the image in thousands of requests.
func (s *Server) openLiveISO(ctx context.Context, n *node.Node) (boot.File, error) {
	switch source := n.NetworkISO(); {
	case source == "" || !n.BootsInstance():
		return boot.File{}, boot.ErrUnknown
	case node.GlanceID(source) != "":
		return s.openFromGlance(ctx, n, source)
	default:
		return s.openBootFile(ctx, source)
	}
}
