// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/insomniacslk/dhcp/dhcpv4"
	"github.com/insomniacslk/dhcp/dhcpv4/server4"
	"github.com/insomniacslk/dhcp/iana"

	"ferrite/internal/host/cpuarch"
)

// ProxyPorts are the UDP ports of proxy-DHCP: firmware broadcasts to the first, and may confirm an offer at the second.
var ProxyPorts = []int{dhcpv4.ServerPort, 4011}

// MaxProxyURL is the longest ProxyDHCP.URL whose files fit into a DHCP packet's file field.
const MaxProxyURL = 127 - len(x86Path)

// NoIPXEForARM64 says what a conductor lacks to boot ARM64 machines from the network.
const NoIPXEForARM64 = "there is no iPXE for ARM64: put " + IPXEForARM64 + " of Debian 13's package ipxe into one of boot_folders"

// ProxyDHCP names boot files beside the site's DHCP server. It never hands out addresses.
type ProxyDHCP struct {
	IP     net.IP                                     // of this host on the machines' network
	TFTP   net.IP                                     // of the server that has iPXE
	URL    string                                     // of the boot server
	Wanted func(ctx context.Context, mac string) bool // whether this machine should boot from the network now
	Logger *slog.Logger

	Names IPXENames
	ARM64 bool // the servers have iPXE for ARM64
}

// ListenDHCP opens a port for broadcasts on one interface.
func ListenDHCP(device string, port int) (net.PacketConn, error) {
	conn, err := server4.NewIPv4UDPConn(device, &net.UDPAddr{Port: port})
	if err != nil {
		return nil, fmt.Errorf("UDP port %d: %w; wanted CAP_NET_BIND_SERVICE, and no other DHCP server on this host's interface", port, err)
	}
	return conn, nil
}

// Serve answers requests until ctx ends, and then closes conn. port is the one of ProxyPorts that conn stands for.
func (p ProxyDHCP) Serve(ctx context.Context, conn net.PacketConn, port int) error {
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	for buf := make([]byte, 4096); ; {
		n, from, err := conn.ReadFrom(buf)
		if err != nil {
			return cmp.Or(ctx.Err(), err)
		}
		reply := p.answer(ctx, buf[:n], port)
		if reply == nil {
			continue
		}
		if _, err := conn.WriteTo(reply.ToBytes(), destination(reply, from)); err != nil {
			p.Logger.Warn("proxy-DHCP cannot answer a machine", "mac", reply.ClientHWAddr.String(), "error", err)
			continue
		}
		p.Logger.Info("proxy-DHCP has named a boot file", "mac", reply.ClientHWAddr.String(), "file", reply.BootFileName, "port", port)
	}
}

// destination is the relay if there is one, a broadcast for a machine that has no address yet, or else the sender.
func destination(reply *dhcpv4.DHCPv4, from net.Addr) net.Addr {
	if reply.MessageType() == dhcpv4.MessageTypeOffer && !reply.GatewayIPAddr.IsUnspecified() {
		return &net.UDPAddr{IP: reply.GatewayIPAddr, Port: dhcpv4.ServerPort}
	}
	if sender, ok := from.(*net.UDPAddr); ok && sender.IP.IsUnspecified() {
		return &net.UDPAddr{IP: net.IPv4bcast, Port: dhcpv4.ClientPort}
	}
	return from
}

// answer is the reply to a packet; nil = silence.
func (p ProxyDHCP) answer(ctx context.Context, packet []byte, port int) *dhcpv4.DHCPv4 {
	asks, kind := dhcpv4.MessageTypeRequest, dhcpv4.MessageTypeAck
	if port == dhcpv4.ServerPort { // requests at this port are for the server that has the addresses
		asks, kind = dhcpv4.MessageTypeDiscover, dhcpv4.MessageTypeOffer
	}
	req, err := dhcpv4.FromBytes(packet)
	if err != nil || req.OpCode != dhcpv4.OpcodeBootRequest || req.MessageType() != asks {
		return nil
	}
	class, _, _ := strings.Cut(req.ClassIdentifier(), ":")
	file := p.bootFile(req, class)
	ctx, cancel := context.WithTimeout(ctx, time.Second) // firmware asks again
	defer cancel()
	if file == "" || !p.Wanted(ctx, req.ClientHWAddr.String()) {
		return nil
	}
	if !p.ARM64 && (file == p.Names.For(cpuarch.ARM64, false) || file == p.URL+arm64Path) {
		p.Logger.Warn("proxy-DHCP cannot answer a machine", "mac", req.ClientHWAddr.String(), "error", NoIPXEForARM64)
		return nil
	}
	reply, err := dhcpv4.NewReplyFromRequest(req,
		dhcpv4.WithMessageType(kind), dhcpv4.WithServerIP(p.TFTP), dhcpv4.WithClientIP(req.ClientIPAddr),
		dhcpv4.WithOption(dhcpv4.OptServerIdentifier(p.IP)), dhcpv4.WithOption(dhcpv4.OptClassIdentifier(class)),
		dhcpv4.WithOptionCopied(req, dhcpv4.OptionClientMachineIdentifier))
	if err != nil {
		return nil
	}
	reply.BootFileName = file
	if kind == dhcpv4.MessageTypeOffer {
		reply.SetBroadcast() // a relay has no address to send it to
	}
	if file == p.Names.For(cpuarch.X86, true) { // PXE discovery control 8: load the file without a menu. UEFI firmware mishandles it and asks port 4011 instead.
		reply.UpdateOption(dhcpv4.OptGeneric(dhcpv4.OptionVendorSpecificInformation, []byte{6, 1, 8, 255}))
	}
	return reply
}

// bootFile gives iPXE to firmware, and the first script to iPXE; "" = the sender is neither, or has another processor.
func (p ProxyDHCP) bootFile(req *dhcpv4.DHCPv4, class string) string {
	arch := iana.Archs(req.ClientArch())
	switch {
	case class == "HTTPClient" && arch.Contains(iana.EFI_X86_64_HTTP):
		return p.URL + x86Path
	case class == "HTTPClient" && arch.Contains(iana.EFI_ARM64_HTTP):
		return p.URL + arm64Path
	case class != "PXEClient":
		return ""
	case slices.Contains(req.UserClass(), "iPXE"):
		return p.URL + "/boot/ipxe"
	case arch.Contains(iana.EFI_X86_64), arch.Contains(iana.EFI_BC):
		return p.Names.For(cpuarch.X86, false)
	case arch.Contains(iana.EFI_ARM64):
		return p.Names.For(cpuarch.ARM64, false)
	case arch.Contains(iana.INTEL_X86PC):
		return p.Names.For(cpuarch.X86, true)
	}
	return ""
}
