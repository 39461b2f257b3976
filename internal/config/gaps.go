// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"cmp"
	"net"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
)

// The ports that a drop-in file gives to the boot server. Ironic's web server keeps its own, because it also has the site's images.
const (
	bootPort    = 6386
	bootTLSPort = 6387
)

// Gaps finds what keeps clients or machines from the conductor. Ironic leaves much of that to other programs, so its files do not say
// it. A gap is no error, because the site may have a proxy or boot server that the settings do not show.
func (c *Config) Gaps() []Gap {
	return slices.Concat(c.apiGap(), c.bootGaps(), c.bootURLGap(), c.folderGap(), c.agentGap())
}

// freePort returns the first port from the given one on that the settings give to nothing else. It takes every second port, so that
// the two of the boot server never meet.
func (c *Config) freePort(port int) string {
	taken := []string{c.Ironics("api.port")}
	for _, o := range Options {
		if strings.HasSuffix(o.Key, "_listen") && !strings.HasPrefix(o.Key, "boot_") {
			_, listens, _ := net.SplitHostPort(c.String(o.Key)) // a listener that is off has none
			taken = append(taken, listens)
		}
	}

	for slices.Contains(taken, strconv.Itoa(port)) {
		port += 2
	}
	return strconv.Itoa(port)
}

// chosen reports whether a setting was given under its own name.
func (c *Config) chosen(key string) bool { return c.Given(key) && !c.get(key).translated }

func (c *Config) hasCatalog() bool { return usesKeystone(c) && c.String(catalog+".auth_url") != "" }

func (c *Config) setsDHCPOptions() bool {
	return callsNeutron(c) && c.String("dhcp.dhcp_provider") == "neutron"
}

// apiLeftOnLoopback reports whether Ironic's files leave the API's address to its default, or to a WSGI server.
func (c *Config) apiLeftOnLoopback() bool {
	hasSocket := c.String("api.unix_socket") != "" || c.Ironics("api.unix_socket") != ""
	hasAddress := hasSocket || c.chosen("api_listen") || c.Ironics("api.host_ip") != ""
	return c.FromIronic() && !hasAddress
}

func (c *Config) apiGap() []Gap {
	if !c.apiLeftOnLoopback() {
		return nil
	}

	host := "0.0.0.0"
	if c.Ironics("api.port") == "" { // a balancer may have the same port at another address of this host
		host = cmp.Or(hostOf(c.Ironics("my_ip")), host)
	}
	gap := Gap{
		Problem: "no client on another host reaches the API, which listens at " + c.String("api_listen"),
		advice:  "This opens the API to other hosts, whose users must sign in. A balancer must forward to this address.",
		lines:   []dropInLine{{"api", "host_ip", host}},
	}

	switch {
	case usesKeystone(c) && !c.chosen("auth_strategy"):
		gap.lines = append(gap.lines, ownLine("auth_strategy", "keystone"))
	case c.String("auth_strategy") == "noauth":
		gap.manual = true
		gap.advice = "The API stays on loopback, because it has no authentication: everybody who reaches it could drive your machines.\n" +
			"Create a file of users, and enable these lines. To open it without users, set host_ip and insecure = true."
		gap.lines = append(gap.lines, ownLine("auth_strategy", "http_basic"), ownLine("htpasswd_file", "/etc/ferrite/htpasswd"))
	case c.TakesPlainPasswords():
		gap.manual = true
		gap.advice = "The API stays on loopback, because it has no TLS: passwords would cross the network in clear.\n" +
			"Name a certificate, and enable these lines. To open it without TLS, set host_ip and insecure = true."
	}
	if gap.manual && !c.HTTPS() {
		gap.lines = append(gap.lines, ownLine("api_tls_cert", "FILE"), ownLine("api_tls_key", "FILE"))
	}
	return []Gap{gap}
}

// lacksBootServer reports whether Ironic's files give the boot server no port that it can have.
func (c *Config) lacksBootServer() bool {
	if !c.FromIronic() || c.chosen("boot_listen") {
		return false
	}
	return c.String("boot_listen") == "" || c.String("api.unix_socket") != ""
}

// bootGaps returns the boot server, and what must move to it with the boot scripts.
func (c *Config) bootGaps() []Gap {
	if !c.lacksBootServer() {
		return nil
	}

	gap := Gap{
		Problem: "no machine can boot from this conductor, because boot_listen is not set",
		advice:  "Machines fetch boot scripts, ramdisks and images here, without a login. Open the port to the provisioning network.",
		lines:   []dropInLine{ownLine("boot_listen", "0.0.0.0:"+c.freePort(bootPort))},
	}
	if c.String("boot_listen") != "" {
		gap.Problem = "the boot server would need the port of deploy.http_url, but that web server stays as the proxy for api.unix_socket"
	}

	host := c.bootHost()
	at := "http://" + net.JoinHostPort(cmp.Or(host, "THIS-HOST"), c.freePort(bootPort))
	if c.chosen("boot_url") {
		at = c.String("boot_url")
	} else if host != "" {
		gap.lines = append(gap.lines, ownLine("boot_url", at))
	}
	if !c.setsDHCPOptions() {
		gap.advice += "\nFor network boot, your DHCP server must send iPXE to " + at + "/boot/ipxe.\n" +
			"With dnsmasq, replace the dhcp-boot lines by the output of \"ferrite boot dnsmasq\"."
	}

	// They go together, because the others are no longer found once there is a boot server.
	all := slices.Concat([]Gap{gap}, c.mediaGap(), c.tftpGap(), c.catalogGap(), c.inspectionGap(), c.inspectionNetworkGap())
	manual := slices.ContainsFunc(all, func(g Gap) bool { return g.manual })
	for i := range all {
		all[i].manual = manual
	}
	return all
}

// bootHost returns the host from which Ironic's machines boot, or "".
func (c *Config) bootHost() string {
	return cmp.Or(hostOf(c.Ironics("deploy.http_url")), hostOf(c.String("pxe.tftp_server")), hostOf(c.Ironics("my_ip")))
}

// hostOf returns the host of a URL, or an IP address as it is. It returns "" for a wildcard and for any other text.
func hostOf(text string) string {
	host := text
	if net.ParseIP(text) == nil {
		u, err := url.Parse(text)
		if err != nil {
			return ""
		}
		host = u.Hostname()
	}

	if net.ParseIP(host).IsUnspecified() || strings.Contains(host, "$") {
		return ""
	}
	return host
}

// mediaGap sends BMCs to the new boot server. One that used TLS is never sent to plain HTTP, because its CD holds the agent's token.
func (c *Config) mediaGap() []Gap {
	const key = "deploy.external_http_url"
	host := hostOf(c.String(key))
	if host == "" || !c.get(key).ironic {
		return nil
	}

	gap := Gap{
		Problem: key + " sends BMCs to Ironic's web server, which does not have Ferrite's CDs",
		advice:  "BMCs fetch their CDs from the conductor too.",
	}
	at := "http://" + net.JoinHostPort(host, c.freePort(bootPort))
	if strings.HasPrefix(c.String(key), "https:") {
		at = "https://" + net.JoinHostPort(host, c.freePort(bootTLSPort))
		c.addBootTLS(&gap)
	}
	gap.lines = append(gap.lines, dropInLine{"deploy", "external_http_url", at})
	return []Gap{gap}
}

func (c *Config) addBootTLS(gap *Gap) {
	gap.lines = append(gap.lines, ownLine("boot_tls_listen", "0.0.0.0:"+c.freePort(bootTLSPort)))
	if c.HTTPS() || c.String("boot_tls_cert") != "" {
		return
	}

	cert := c.Ironics("ssl.cert_file")
	key := c.Ironics("ssl.key_file")
	gap.lines = append(gap.lines, ownLine("boot_tls_cert", cmp.Or(cert, "FILE")), ownLine("boot_tls_key", cmp.Or(key, "FILE")))
	gap.advice += " They must trust this certificate."
	if cert == "" || key == "" {
		gap.manual = true
		gap.advice += " Name that of the web server, and enable all lines for the boot server."
	}
}

// tftpGap concerns a site that has booted only with PXELINUX or GRUB.
func (c *Config) tftpGap() []Gap {
	enabled := c.Strings("enabled_boot_interfaces")
	withoutIPXE := slices.Contains(enabled, "pxe") && !slices.Contains(enabled, "ipxe")
	if !withoutIPXE || c.Given("tftp_listen") {
		return nil
	}

	return []Gap{{
		Problem: "the boot interface pxe loads iPXE here, which Ironic's TFTP server may not have",
		advice:  "The conductor serves iPXE by TFTP. Install the package ipxe, and stop Ironic's TFTP server.",
		lines:   []dropInLine{ownLine("tftp_listen", "0.0.0.0:69")},
	}}
}

// catalogGap keeps agents on the address that Ironic gave them. A site that boots agents from Ferrite already is not asked to change it.
func (c *Config) catalogGap() []Gap {
	decided := c.Given("prefer_catalog_url") || c.String("agent_api_url") != ""
	if decided || !c.hasCatalog() {
		return nil
	}

	return []Gap{{
		Problem: "agents may be sent to another address than the one in Keystone's catalog",
		advice:  "Agents call the address in Keystone's catalog. While that still leads to Ironic, set agent_api_url.",
		lines:   []dropInLine{ownLine("prefer_catalog_url", "true")},
	}}
}

// inspectionGap finds a site that relies on Ironic's choice of the inspect interface.
func (c *Config) inspectionGap() []Gap {
	const key = "default_inspect_interface"
	if c.String(key) != "" || !passesAgentBy(c) {
		return nil
	}

	return []Gap{{
		Problem: "new IPMI nodes cannot be inspected, because " + key + " is not set",
		advice:  "New nodes are inspected by the agent. Ironic does that for IPMI nodes, and here it goes for Redfish nodes too.",
		lines:   []dropInLine{ownLine(key, "agent")},
	}}
}

// inspectionNetworkGap finds a site whose inspections boot from a DHCP server of their own, which names a script of Ironic's.
// It takes the cleaning network, because agents of manageable nodes run there already.
func (c *Config) inspectionNetworkGap() []Gap {
	network := c.String("neutron.cleaning_network")
	if network == "" || !inspectsOutsideNeutron(c) {
		return nil
	}

	return []Gap{{
		Problem: "no agent boots for an inspection, because neutron.inspection_network is not set",
		advice:  "Nodes with ports are inspected in the cleaning network. For others, your own DHCP server must name the boot server.",
		lines:   []dropInLine{{"neutron", "inspection_network", network}},
	}}
}

// bootURLGap finds a boot server whose address Neutron cannot be told.
func (c *Config) bootURLGap() []Gap {
	listens, port, err := net.SplitHostPort(c.String("boot_listen"))
	if err != nil || c.lacksBootServer() {
		return nil
	}
	known := hostOf(listens) != "" || hostOf(c.String("boot_url")) != ""
	if known || !c.setsDHCPOptions() {
		return nil
	}

	host := c.bootHost()
	return []Gap{{
		Problem: "Neutron's DHCP server cannot name the boot script, because neither boot_url nor boot_listen names an address",
		advice:  "This must be the address at which machines reach the conductor.",
		lines:   []dropInLine{ownLine("boot_url", "http://"+net.JoinHostPort(cmp.Or(host, "THIS-HOST"), port))},
		manual:  host == "",
	}}
}

// folderGap finds boot files that rely on Ironic's default for file_url_allowed_paths. It allows only their own folders.
func (c *Config) folderGap() []Gap {
	folders := c.bootFileFolders()
	if !c.FromIronic() || c.Given("boot_folders") || folders == "" {
		return nil
	}

	gap := Gap{
		Problem: "the boot files in " + folders + " are not served, because boot_folders is not set",
		advice:  "The boot files are here. Users may name any file of these folders as an image.",
		lines:   []dropInLine{ownLine("boot_folders", folders)},
	}
	if _, err := servedFolders(c, folders); err != nil {
		gap.manual = true
		gap.advice += "\nThey may hold secrets, so move the boot files to a folder of their own, and name that."
	}
	return []Gap{gap}
}

// bootFileFolders returns the folders of the boot files that are file:// URLs, with commas between them.
func (c *Config) bootFileFolders() string {
	var folders []string
	for _, key := range keys("deploy_kernel deploy_ramdisk rescue_kernel rescue_ramdisk bootloader") {
		for _, source := range append([]string{c.String(key)}, c.Strings(key+"_by_arch")...) {
			if _, file, found := strings.Cut(source, "file://"); found {
				folders = append(folders, path.Dir(file))
			}
		}
	}

	slices.Sort(folders)
	return strings.Join(slices.Compact(folders), ",")
}

// agentGap finds an API that is behind a proxy whose address nothing names.
func (c *Config) agentGap() []Gap {
	listen := c.String("boot_listen")
	bootsOthers := c.lacksBootServer() || listen != "" && !Loopback(listen)
	behindProxy := Loopback(c.String("api_listen")) && !c.apiLeftOnLoopback()
	named := c.String("agent_api_url") != "" || c.String("public_endpoint") != "" || c.hasCatalog()
	if !bootsOthers || !behindProxy || named {
		return nil
	}

	return []Gap{{
		Problem: "agents cannot find the API, because it listens only on this host and agent_api_url is not set",
		advice:  "Name the proxy through which agents reach the API.",
		lines:   []dropInLine{ownLine("agent_api_url", "https://PROXY:6385")},
		manual:  true,
	}}
}
