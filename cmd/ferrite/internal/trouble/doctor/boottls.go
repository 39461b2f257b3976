// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"ferrite/cluster/certs"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/internal/host/doctor"
)

const areaBoot doctor.Area = "boot"

// insecureAgent matches the kernel parameter with which an agent verifies nothing.
var insecureAgent = regexp.MustCompile(`(?i)\bipa-insecure=(1|true|yes|on)\b`)

// bootTLS checks that BMCs, iPXE and agents can accept the certificates that they will be shown.
func (e *examination) bootTLS() {
	if !e.valid {
		return
	}
	t := e.cfg.Boot.TLS
	var forAgents []endpoint
	if t.Listen != "" || t.URL != "" {
		at := e.endpoint("boot_tls_url", settings.BootTLSURL(e.settings), e.cfg.BootTLS())
		e.add(judgeBootURL(at, t.Clients)...)
		if t.Gives("agent") {
			forAgents = append(forAgents, at)
		}
	}
	file, public := e.settings.String("agent.api_ca_file"), settings.PublicBundle()
	if file != "" {
		e.add(judgeRamdiskTrust(file, public, e.cfg.Boot.Listen, e.cfg.Boot.Append+" "+e.cfg.Boot.RedfishAppend))
		for api := range strings.SplitSeq(cmp.Or(e.cfg.Boot.API, e.cfg.PublicEndpoint, settings.OwnAPI(e.settings)), ",") {
			if strings.HasPrefix(api, "https://") {
				forAgents = append(forAgents, e.endpoint("agent_api_url", api, e.cfg.APITLS))
			}
		}
	}
	authorities, err := settings.AgentAuthorities(file, public)
	if err != nil { // the check of the files reports it
		return
	}
	for _, at := range forAgents {
		if len(at.chain) > 0 {
			e.add(judgeAgentTrust(at, authorities, file != ""))
		}
	}
}

// endpoint is a URL that machines are given, and the certificates that they find there.
type endpoint struct {
	setting, url string
	host         string // "" = the URL depends on the client
	chain        []*x509.Certificate
	unreachable  error // the chain is that of the settings, although the conductor runs
}

// endpoint asks the URL itself while the conductor runs, because a balancer may show a certificate of its own.
func (e *examination) endpoint(setting, address string, own *tls.Config) endpoint {
	at := endpoint{setting: setting, url: address}
	if u, err := url.Parse(address); err == nil && u.Hostname() != "" {
		at.host = u.Hostname()
		if e.up {
			at.chain, at.unreachable = chainAt(e.ctx, net.JoinHostPort(at.host, cmp.Or(u.Port(), "443")))
		}
	}
	if pair := certs.Shown(own); pair != nil && at.chain == nil {
		at.chain, _ = x509.ParseCertificates(slices.Concat(pair.Certificate...)) // without a chain there is nothing to judge
	}
	return at
}

func chainAt(ctx context.Context, address string) ([]*x509.Certificate, error) {
	ctx, cancel := context.WithTimeout(ctx, doctorTimeout)
	defer cancel()
	c, err := (&tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}}).DialContext(ctx, "tcp", address) // the caller judges the chain, and nothing is sent
	if err != nil {
		return nil, err
	}
	defer func() { _ = c.Close() }()
	return c.(*tls.Conn).ConnectionState().PeerCertificates, nil
}

// judgeBootURL evaluates the TLS listener for those who are sent to it.
func judgeBootURL(at endpoint, clients []string) (all []doctor.Finding) {
	if at.unreachable != nil {
		all = append(all, areaBoot.Warn(at.setting, fmt.Sprintf("%s does not answer this host: %v", at.url, at.unreachable),
			"a URL that leads to boot_tls_listen", "check the name, the balancer and the firewall from the machines' network"))
	}
	if len(at.chain) == 0 {
		return all
	}
	leaf := at.chain[0]
	if at.host == "" {
		all = append(all, areaBoot.Warn(at.setting, "each client is given the address of this conductor that faces it", "one name that the certificate covers", "set boot_tls_url"))
	} else if err := leaf.VerifyHostname(at.host); err != nil {
		all = append(all, areaBoot.Fail(at.setting, err.Error(), "a certificate for "+at.host, "add the name to the certificate, or correct boot_tls_url"))
	}
	if slices.Contains(clients, "ipxe") && leaf.PublicKeyAlgorithm != x509.RSA {
		all = append(all, areaBoot.Warn("iPXE", "the certificate has a key of type "+leaf.PublicKeyAlgorithm.String(), "an RSA key, the only type that most builds of iPXE accept",
			"set boot_tls_cert to a certificate with an RSA key, or remove ipxe from boot_tls_clients"))
	}
	if all == nil {
		all = append(all, areaBoot.OK(at.setting, "%s is given to: %s", at.url, cmp.Or(strings.Join(clients, ", "), "nodes that ask for HTTPS")))
	}
	return all
}

// judgeRamdiskTrust evaluates agent.api_ca_file by itself.
func judgeRamdiskTrust(file, public, bootListen, params string) doctor.Finding {
	const check = "agent.api_ca_file"
	switch {
	case bootListen == "":
		return areaBoot.Warn(check, "boot_listen is empty, so no ramdisk gets "+file, "conductors that boot the ramdisks", "set boot_listen, or build the CA into the ramdisk")
	case insecureAgent.MatchString(params):
		return areaBoot.Warn(check, "the kernel parameters hold ipa-insecure, so agents verify nothing", "agents that verify servers", "remove ipa-insecure from kernel_append_params")
	case public == "":
		return areaBoot.Warn(check, "this host has no bundle of public authorities, so agents trust only "+file, "agents that can download from public servers", "install the package ca-certificates")
	}
	return areaBoot.OK(check, "ramdisks get the certificates of %s and %s", file, public)
}

// judgeAgentTrust verifies an endpoint as an agent will. If the conductors give it no authorities, its ramdisk may have the site's.
func judgeAgentTrust(at endpoint, authorities []*x509.Certificate, given bool) doctor.Finding {
	o := x509.VerifyOptions{DNSName: at.host, Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool()}
	for _, c := range authorities {
		o.Roots.AddCert(c)
	}
	for _, c := range at.chain[1:] {
		o.Intermediates.AddCert(c)
	}
	check := "agents trust " + at.setting
	_, err := at.chain[0].Verify(o)
	switch {
	case err == nil:
		return areaBoot.OK(check, "the certificate is issued by %q", at.chain[0].Issuer)
	case given:
		return areaBoot.Fail(check, err.Error(), "a certificate for that URL from an authority in agent.api_ca_file", "add the root CA to agent.api_ca_file, or correct the certificate")
	}
	return areaBoot.Warn(check, err.Error(), "a certificate that ramdisks trust", "set agent.api_ca_file, unless the CA is built into your ramdisks")
}
