// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"net"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/insomniacslk/dhcp/dhcpv4"
	"github.com/insomniacslk/dhcp/iana"

	"ferrite/internal/testkit/slow"
)

// serveUDP runs a server on loopback until the test ends, and returns a client's socket.
func serveUDP(t *testing.T, serve func(net.PacketConn) error) net.Conn {
	conn, err := net.ListenPacket("udp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	client, err := net.Dial("udp4", conn.LocalAddr().String())
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error)
	go func() { done <- serve(conn) }()
	t.Cleanup(func() { client.Close(); <-done })
	client.SetDeadline(time.Now().Add(time.Minute))
	return client
}

func TestTFTPSendsOnlyItsFiles(t *testing.T) {
	slow.Test(t, "it needs curl")
	program := strings.Repeat("iPXE", 5000)
	path := tempFile(t, program)
	client := serveUDP(t, func(c net.PacketConn) error {
		return ServeTFTP(t.Context(), c, map[string]string{IPXEForUEFI: path}, slog.New(slog.DiscardHandler))
	})
	for _, malformed := range []string{"", "\x00", "\x00\x01", "\x00\x01abc", "\x00\x01\x00\x00\x00", "\x00\x01a\x00octet\x00blksize", "\x00\x05\x00\x00", "\x00\x09ab"} {
		client.Write([]byte(malformed))
	}
	curl := func(name string, more ...string) []string {
		return append([]string{"curl", "-s", "--noproxy", "*", "tftp://" + client.RemoteAddr().String() + "/" + name}, more...)
	}
	for _, args := range [][]string{curl(path), curl("file"), curl(IPXEForUEFI, "-T", tempFile(t, "other"))} {
		if exec.Command(args[0], args[1:]...).Run() == nil {
			t.Errorf("%v succeeded", args)
		}
	}
	for _, args := range [][]string{curl(IPXEForUEFI, "--tftp-no-options"), curl("/"+IPXEForUEFI, "--tftp-blksize", "9000")} {
		if got := tool(t, args...); got != program {
			t.Errorf("%v: got %d bytes, want %d", args, len(got), len(program))
		}
	}
}

var (
	wantedMAC = net.HardwareAddr{0x52, 0x54, 0, 0, 0, 1}
	proxy     = ProxyDHCP{
		IP: net.IPv4(192, 0, 2, 1), TFTP: net.IPv4(192, 0, 2, 2), URL: "http://boot.example", Logger: slog.New(slog.DiscardHandler),
		Wanted: func(_ context.Context, mac string) bool { return mac == wantedMAC.String() },
	}
)

func discover(class string, arch iana.Arch, more ...dhcpv4.Modifier) []byte {
	d, _ := dhcpv4.NewDiscovery(wantedMAC, append(more,
		dhcpv4.WithOption(dhcpv4.OptClassIdentifier(class+":Arch:00000")), dhcpv4.WithOption(dhcpv4.OptClientArch(arch)))...)
	return d.ToBytes()
}

func TestProxyDHCPAnswersOnlyFirmwareThatShouldBoot(t *testing.T) {
	client := serveUDP(t, func(c net.PacketConn) error { return proxy.Serve(t.Context(), c, 67) })
	request := discover("PXEClient", 7, dhcpv4.WithMessageType(dhcpv4.MessageTypeRequest))
	for _, ignored := range [][]byte{
		{1}, request, discover("MSFT 5.0", 0), discover("PXEClient", iana.EFI_ARM64), discover("PXEClient", 0, dhcpv4.WithHwAddr(make([]byte, 6))),
	} {
		client.Write(ignored) // an answer would arrive before those below
	}
	for want, packet := range map[string][]byte{
		IPXEForBIOS: discover("PXEClient", 0), IPXEForUEFI: discover("PXEClient", 7), "http://boot.example/boot/ipxe.efi": discover("HTTPClient", 16),
		"http://boot.example/boot/ipxe": discover("PXEClient", 7, dhcpv4.WithUserClass("iPXE", false)),
	} {
		client.Write(packet)
		buf := make([]byte, 1500)
		n, _ := client.Read(buf)
		got, err := dhcpv4.FromBytes(buf[:n])
		if err != nil {
			t.Fatal(err)
		}
		if got.BootFileName != want || got.MessageType() != dhcpv4.MessageTypeOffer || !got.ServerIPAddr.Equal(proxy.TFTP) || got.TransactionID != [4]byte(packet[4:]) {
			t.Errorf("want %s, got %s", want, got.Summary())
		}
	}
	if ack := proxy.answer(t.Context(), request, 4011); ack == nil || ack.MessageType() != dhcpv4.MessageTypeAck || ack.BootFileName != IPXEForUEFI {
		t.Errorf("port 4011 answers %v", ack)
	}
}

func TestProxyDHCPDestinations(t *testing.T) {
	for want, relay := range map[string]net.IP{"255.255.255.255:68": net.IPv4zero, "192.0.2.9:67": net.IPv4(192, 0, 2, 9)} {
		reply := proxy.answer(t.Context(), discover("PXEClient", 0, dhcpv4.WithGatewayIP(relay)), 67)
		if got := destination(reply, &net.UDPAddr{IP: net.IPv4zero, Port: 68}).String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestProxyDHCPNeverOffersAnAddress(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 3000 {
		packet := discover("PXEClient", 7, dhcpv4.WithUserClass("iPXE", false))
		for range 5 {
			packet[random.IntN(len(packet))] = byte(random.Uint32())
		}
		r := proxy.answer(t.Context(), packet, 67)
		if r != nil && (!r.YourIPAddr.IsUnspecified() || r.ClientHWAddr.String() != wantedMAC.String() || len(r.ToBytes()) > 1400) {
			t.Fatalf("%x is answered by %s", packet, r.Summary())
		}
	}
}
