// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"

	"golang.org/x/sync/errgroup"

	"ferrite/deploy/boot"
	"ferrite/internal/host/cpuarch"
)

// Validate names a setting that lacks another.
func (c Config) Validate() error {
	switch {
	case c.TFTP != "" && c.Listen == "":
		return errors.New("tftp_listen is set, but boot_listen is empty: wanted an address at which iPXE fetches its scripts")
	case len(c.ProxyDHCP) > 0 && !strings.HasSuffix(c.TFTP, ":69"):
		return fmt.Errorf("proxy_dhcp_interfaces is set, but tftp_listen is %q: wanted an address with port 69, where firmware fetches iPXE", c.TFTP)
	case len(c.ProxyDHCP) > 0 && len(c.URL) > boot.MaxProxyURL:
		return fmt.Errorf("boot_url has %d characters: wanted %d at most for proxy-DHCP", len(c.URL), boot.MaxProxyURL)
	}
	_, grubConfig := boot.FurtherGRUBConfig(c.GRUBConfig)
	return cmp.Or(grubConfig, c.validateTLS(), cpuarch.List(c.BootloaderByArch).Validate("bootloader_by_arch", "aarch64:file:///srv/boot/esp.img"), boot.IPXENames(c.IPXENames).Validate())
}

// PXE is the TFTP and proxy-DHCP servers with their open ports.
type PXE struct {
	conns   []net.PacketConn
	servers []func(context.Context) error
}

// ListenPXE opens the ports of tftp_listen and proxy_dhcp_interfaces. Run closes them.
func (s *Server) ListenPXE() (*PXE, error) {
	files, err := s.Programs()
	if err != nil {
		return nil, fmt.Errorf("tftp_listen: %w", err)
	}
	addr, err := net.ResolveUDPAddr("udp4", s.TFTP)
	if err != nil {
		return nil, fmt.Errorf("tftp_listen: %w; wanted an IPv4 address and a port", err)
	}
	conn, err := net.ListenUDP("udp4", addr)
	if err != nil {
		return nil, fmt.Errorf("tftp_listen: %w; wanted a free port, and below 1024 CAP_NET_BIND_SERVICE (docs/guides/INSTALL.md)", err)
	}
	p := &PXE{}
	p.add(conn, func(ctx context.Context) error { return boot.ServeTFTP(ctx, conn, files, s.Logger) })
	for _, device := range s.ProxyDHCP {
		if err := s.listenDHCP(p, device, addr.IP); err != nil {
			p.close()
			return nil, fmt.Errorf("proxy_dhcp_interfaces: %s: %w", device, err)
		}
	}
	return p, nil
}

func (s *Server) listenDHCP(p *PXE, device string, tftp net.IP) error {
	own, err := addressOf(device)
	if err != nil {
		return err
	}
	orOwn := func(listens net.IP) net.IP {
		if listens == nil || listens.IsUnspecified() {
			return own
		}
		return listens
	}
	web := net.TCPAddr{IP: orOwn(s.Addr.IP), Port: s.Addr.Port}
	proxy := boot.ProxyDHCP{IP: own, TFTP: orOwn(tftp), URL: cmp.Or(strings.TrimRight(s.URL, "/"), "http://"+web.String()), Wanted: s.bootsFromNetwork, Logger: s.Logger}
	proxy.Names, proxy.ARM64 = s.IPXENames, s.ipxe(cpuarch.ARM64, false) != ""
	for _, port := range boot.ProxyPorts {
		conn, err := boot.ListenDHCP(device, port)
		if err != nil {
			return err
		}
		p.add(conn, func(ctx context.Context) error { return proxy.Serve(ctx, conn, port) })
	}
	return nil
}

// addressOf is the first IPv4 address of an interface.
func addressOf(device string) (net.IP, error) {
	i, err := net.InterfaceByName(device)
	if err != nil {
		return nil, errors.New("there is no such interface: wanted a name that \"ip link\" shows")
	}
	addrs, err := i.Addrs()
	for _, a := range addrs {
		if network, ok := a.(*net.IPNet); ok && network.IP.To4() != nil {
			return network.IP, nil
		}
	}
	return nil, cmp.Or(err, errors.New("the interface has no IPv4 address: wanted one on the machines' network"))
}

// bootsFromNetwork reports whether proxy-DHCP answers a machine. An inspection of a node without ports does not make it answer
// unknown machines: they may belong to another boot service on the same network.
func (s *Server) bootsFromNetwork(ctx context.Context, mac string) bool {
	n, _, err := s.nodeOf(ctx, mac)
	if err != nil {
		return s.Discovery && errors.Is(err, boot.ErrUnknown)
	}
	return n.BootsAgent() || n.BootsInstance() || n.OffersInstaller()
}

func (p *PXE) add(conn net.PacketConn, serve func(context.Context) error) {
	p.conns, p.servers = append(p.conns, conn), append(p.servers, serve)
}

func (p *PXE) close() {
	for _, conn := range p.conns {
		_ = conn.Close()
	}
}

// Run serves until ctx ends.
func (p *PXE) Run(ctx context.Context) error {
	defer p.close()
	g, ctx := errgroup.WithContext(ctx)
	for _, serve := range p.servers {
		g.Go(func() error { return serve(ctx) })
	}
	return g.Wait()
}
