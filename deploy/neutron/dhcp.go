// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"ferrite/deploy/boot"
	"ferrite/internal/host/cpuarch"
	"ferrite/node"
)

// DHCP holds the settings from which boot options are made.
type DHCP struct {
	Provider   string   `setting:"dhcp.dhcp_provider"` // only "neutron" sets options
	TFTPServer string   `setting:"pxe.tftp_server"`
	UEFIFile   string   `setting:"pxe.uefi_ipxe_bootfile_name"`
	BIOSFile   string   `setting:"pxe.ipxe_bootfile_name"`
	ArchFiles  []string `setting:"pxe.ipxe_bootfile_name_by_arch"` // as ARCH:FILE

	SecretURLs bool `setting:"dhcp.secret_volume_urls"`

	BootURL    string `setting:"boot_url"`
	BootListen string `setting:"boot_listen"`
	TFTPListen string `setting:"tftp_listen"`
	BootMode   string `setting:"deploy.default_boot_mode"`
}

// Names of DHCP options. Neutron's dnsmasq sets the tags for requests that come from iPXE.
const (
	optFile, optScript   = "tag:!ipxe,67", "tag:ipxe,67"
	optFile6, optScript6 = "tag:!ipxe6,59", "tag:ipxe6,59"
	optServerName        = "66"
	optServerAddress     = "150"
	optNextServer        = "255" // dnsmasq's number for the packet's own field
	optVendorClass       = "60"
	optClientID          = "61"
)

var bootOptionNames = []string{optFile, optScript, optFile6, optScript6, optServerName, optServerAddress, optNextServer, optVendorClass}

// bootsByHTTP has the boot interfaces that need DHCP options, and says whether UEFI firmware fetches iPXE by HTTP. Conductors serve
// iPXE for all four.
var bootsByHTTP = map[string]bool{"ipxe": false, "pxe": false, "http-ipxe": true, "http": true}

// option is one of a port's extra_dhcp_opts. A nil value removes it.
type option struct {
	Name    string  `json:"opt_name"`
	Value   *string `json:"opt_value"`
	Version int     `json:"ip_version"`
}

func (d DHCP) validate() error {
	if !slices.Contains([]string{"", "neutron", "none", "dnsmasq"}, d.Provider) {
		return fmt.Errorf("dhcp.dhcp_provider is %q: wanted neutron or none", d.Provider)
	}
	if _, err := netip.ParseAddr(d.TFTPServer); err != nil && d.TFTPServer != "" && d.Provider == "neutron" {
		return fmt.Errorf("pxe.tftp_server is %q: wanted an IP address", d.TFTPServer)
	}
	return boot.IPXENames(d.ArchFiles).Validate()
}

// baseURL returns where machines reach the boot server.
func (d DHCP) baseURL() (string, error) {
	u, err := url.Parse(d.BootURL)
	wildcard := err == nil && net.ParseIP(u.Hostname()).IsUnspecified()
	if d.BootURL != "" && !wildcard {
		return strings.TrimRight(d.BootURL, "/"), nil
	}
	if at, err := netip.ParseAddrPort(d.BootListen); err == nil && !at.Addr().IsUnspecified() && at.Port() != 0 {
		return "http://" + at.String(), nil
	}
	return "", errors.New("boot_url is empty or a wildcard, so Neutron's DHCP server cannot name the boot script: set it, or dhcp.dhcp_provider = none")
}

// tftpServer returns the address from which firmware loads iPXE. That of the boot server comes before our own, which dies with us.
func (d DHCP) tftpServer(base string) (netip.Addr, error) {
	hosts := []string{d.TFTPServer}
	if u, err := url.Parse(base); err == nil {
		hosts = append(hosts, u.Hostname())
	}
	if at, err := netip.ParseAddrPort(d.TFTPListen); err == nil {
		hosts = append(hosts, at.Addr().String())
	}
	for _, host := range hosts {
		if a, err := netip.ParseAddr(host); err == nil && !a.IsUnspecified() {
			return a, nil
		}
	}
	return netip.Addr{}, errors.New("pxe.tftp_server is empty, and neither boot_url nor tftp_listen has an IP address: set it, or dhcp.dhcp_provider = none")
}

// options returns what makes a machine boot from the network, for both IP versions; nil = it needs none from Neutron.
func (d DHCP) options(n *node.Node) ([]option, error) {
	byHTTP, needed := bootsByHTTP[n.Interfaces["boot"]]
	if !needed || d.Provider != "neutron" {
		return nil, nil
	}
	base, err := d.baseURL()
	if err != nil {
		return nil, err
	}
	var all []option
	add := func(version int, name, value string) { all = append(all, option{name, &value, version}) }
	secret, _ := n.DriverInternalInfo[boot.SecretKey].(string)
	add(4, optScript, base+boot.SecretPath(secret)+"ipxe")
	add(6, optScript6, base+boot.SecretPath(secret)+"ipxe")
	arch := cpuarch.OfNode(n.Properties)
	bios := d.bootsByBIOS(n)
	if byHTTP && !bios {
		add(4, optFile, base+boot.HTTPPath(arch))
		add(4, optVendorClass, "HTTPClient")
		add(6, optFile6, base+boot.HTTPPath(arch))
		return all, nil
	}
	server, err := d.tftpServer(base)
	if err != nil {
		return nil, err
	}
	file, host := d.file(arch, bios), "["+server.String()+"]"
	add(4, optFile, file)
	if server.Is4() {
		host = server.String()
		add(4, optServerName, host)
		add(4, optServerAddress, host)
		add(4, optNextServer, host)
	}
	add(6, optFile6, "tftp://"+host+"/"+file)
	return all, nil
}

func (d DHCP) bootsByBIOS(n *node.Node) bool {
	return n.DeployBootMode(d.BootMode) == "bios" && cpuarch.OfNode(n.Properties) != cpuarch.ARM64
}

// hideVolumes gives an instance that boots from a volume a secret for its script's URL. The script holds the volume's login, and any
// machine may ask for it by a MAC address.
func (j *job) hideVolumes() {
	n := j.node
	if options, _ := j.cfg.DHCP.options(n); options == nil || !j.cfg.DHCP.SecretURLs || !n.BootsVolume() || n.DriverInternalInfo[boot.SecretKey] != nil {
		return
	}
	secret := rand.Text()
	j.node = n.Clone()
	j.node.DriverInternalInfo = node.With(n.DriverInternalInfo, boot.SecretKey, secret)
	j.learned = &node.Learned{Internal: map[string]any{boot.SecretKey: secret}}
}

// forgetSecret ends the secret with its instance.
func (j *job) forgetSecret() {
	if j.node.DriverInternalInfo[boot.SecretKey] != nil {
		j.learned = &node.Learned{Internal: map[string]any{boot.SecretKey: nil}}
	}
}

// file returns the name of iPXE on the TFTP server.
func (d DHCP) file(arch string, bios bool) string {
	if file := boot.IPXENames(d.ArchFiles).Given(arch, bios); file != "" {
		return file
	}
	if arch == cpuarch.ARM64 && cmp.Or(d.UEFIFile, boot.IPXEForUEFI) == boot.IPXEForUEFI { // another name is the site's choice for all machines
		return boot.IPXEForARM64
	}
	if bios {
		return cmp.Or(d.BIOSFile, "undionly.kpxe")
	}
	return cmp.Or(d.UEFIFile, "snponly.efi")
}

// ofVersions returns the options of these IP versions.
func ofVersions(all []option, versions []int) []option {
	return slices.DeleteFunc(slices.Clone(all), func(o option) bool { return !slices.Contains(versions, o.Version) })
}

// versions returns the IP versions of a port's addresses. A port in a routed network gets its first address with its binding.
func (p *port) versions() (all []int) {
	for _, ip := range p.FixedIPs {
		if strings.Contains(ip.Address, ":") {
			all = append(all, 6)
		} else {
			all = append(all, 4)
		}
	}
	return all
}

// optionChanges returns what must be sent so that the port has these boot options and no others; with nil it keeps those that it has.
func (p *port) optionChanges(boot []option, clientID string) (changes []option) {
	wanted := ofVersions(boot, p.versions())
	if clientID != "" {
		wanted = append(wanted, option{optClientID, &clientID, 4})
	}
	find := func(in []option, o option) int {
		return slices.IndexFunc(in, func(x option) bool { return x.Name == o.Name && x.Version == o.Version })
	}
	for _, o := range wanted {
		if i := find(p.Options, o); i < 0 || p.Options[i].Value == nil || *p.Options[i].Value != *o.Value {
			changes = append(changes, o)
		}
	}
	for _, o := range p.Options {
		if boot != nil && slices.Contains(bootOptionNames, o.Name) && find(wanted, o) < 0 {
			changes = append(changes, option{o.Name, nil, o.Version})
		}
	}
	return changes
}

// bootOptionsRemoved returns what takes our boot options off a port. Without our script they are the tenant's own.
func (p *port) bootOptionsRemoved() []option {
	if !slices.ContainsFunc(p.Options, func(o option) bool { return o.Name == optScript || o.Name == optScript6 }) {
		return nil
	}
	return p.optionChanges([]option{}, "")
}
