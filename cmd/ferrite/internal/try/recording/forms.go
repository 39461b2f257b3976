// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recording

import (
	"fmt"
	"net/netip"
	"regexp"
	"strings"

	"ferrite/node"
)

// This file finds the values that can be recognized in any text.

var (
	urlForm  = regexp.MustCompile(`(?i)\b([a-z]+://)([^\s/]*@)?([\w.-]*)([^\s?"]*)(\?[^\s"]*)?`)
	mailForm = regexp.MustCompile(`\b[\w.+-]+@[\w-]+(\.[\w-]+)+`)
	uuidForm = regexp.MustCompile(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	macForm  = regexp.MustCompile(`(?i)\b[0-9a-f]{2}((:[0-9a-f]{2}){5,}|(-[0-9a-f]{2}){5,})\b`) // longer ones are of Fibre Channel and InfiniBand
	ipv4Form = regexp.MustCompile(`\d+(\.\d+){3,}`)
	ipv6Form = regexp.MustCompile(`\w*(:\w*){2,}`)

	bareMAC    = regexp.MustCompile(`(?i)^[0-9a-f]{12}$`)
	dottedMAC  = regexp.MustCompile(`(?i)^[0-9a-f]{4}(\.[0-9a-f]{4}){2}$`)
	dottedForm = regexp.MustCompile(`[\w-]+(\.[\w-]+){2,}`)
	shareForm  = regexp.MustCompile(`(\\\\|(?:^|[\s"'=(])//)([\w.-]+)([\\/])`) // a UNC path, with either kind of slash

	serialInText = regexp.MustCompile(`(?i)\b(?:serial(?: ?number| no\.?)?|s/n|sn)[:=# ]+([a-z0-9-]*\d[a-z0-9-]{4,})`)
	dellPartID   = regexp.MustCompile(`^[A-Z]{2}-?0[A-Z0-9]{5}-?[A-Z0-9]{5}-?[A-Z0-9]{3}-?[A-Z0-9]{4}(-?[AX]\d\d)?$`) // given as a part number, and has a serial number in it
	versionKey   = regexp.MustCompile(`(?i)version|revision|firmware`)
	addressKey   = regexp.MustCompile(`(?i)address|gateway|server`)
	standardHost = regexp.MustCompile(`(?i)(^|\.)dmtf\.org$|^images\.example$`) // of schemas, and of the update in a report
)

func hasForm(text string) bool {
	_, notIP := netip.ParseAddr(text)
	isWhole := func(form *regexp.Regexp) bool { return form.FindString(text) == text }
	return notIP == nil || isWhole(uuidForm) || isWhole(macForm)
}

func (m *masker) byForm(key, text string) string {
	for _, found := range serialInText.FindAllStringSubmatch(text, -1) {
		m.serial(found[1])
	}
	text = m.secretsIn(text)
	text = shareForm.ReplaceAllStringFunc(text, m.share)
	text = urlForm.ReplaceAllStringFunc(text, m.url)
	text = mailForm.ReplaceAllStringFunc(text, m.mail)
	text = uuidForm.ReplaceAllStringFunc(text, m.uuid)
	text = macForm.ReplaceAllStringFunc(text, m.mac)
	text = dottedForm.ReplaceAllStringFunc(text, m.dotted)
	text = ipv4Form.ReplaceAllStringFunc(text, func(found string) string {
		if addressKey.MatchString(key) {
			m.versions[found] = false
		}
		return m.ip(found)
	})
	return ipv6Form.ReplaceAllStringFunc(text, m.ipv6)
}

// noteVersions protects versions like 7.00.1.0 from being taken for addresses, unless a property has shown that one is an address.
func (m *masker) noteVersions(text string) {
	for _, found := range append(ipv4Form.FindAllString(text, -1), dottedForm.FindAllString(text, -1)...) {
		if _, judged := m.versions[found]; !judged {
			m.versions[found] = true
		}
	}
}

// url drops a login, the path of an image, and a query unless it is one of Redfish's own, because it may be a signature.
func (m *masker) url(text string) string {
	parts := urlForm.FindStringSubmatch(text)
	scheme, host, path, query := parts[1], parts[3], parts[4], parts[5]
	if standardHost.MatchString(host) {
		return text
	}
	if imageType(path) != "" {
		path = "/image" + imageType(path)
	}
	if query != "" && !strings.HasPrefix(query, "?$") {
		query = "?" + node.Masked
	}
	return scheme + m.host(host) + path + query
}

func (m *masker) share(text string) string {
	parts := shareForm.FindStringSubmatch(text)
	if parts[2] == "redfish" { // a link with one slash too many
		return text
	}
	return parts[1] + m.host(parts[2]) + parts[3]
}

// dotted replaces a host of a known domain, and a MAC address as switches write it. One without a letter may be a version or a date, so it
// goes only if it is known in another form.
func (m *masker) dotted(text string) string {
	mayBeVersion := m.literals == nil || m.versions[text] // while the masker learns, it does not know all versions
	switch {
	case dottedMAC.MatchString(text) && hasLetter(text) && !mayBeVersion:
		return withDots(m.bareMAC(strings.ReplaceAll(text, ".", "")))
	case m.domains[domainOf(text)] && !standardHost.MatchString(text):
		return m.host(text)
	}
	return text
}

func withDots(mac string) string { return mac[:4] + "." + mac[4:8] + "." + mac[8:] }

func (m *masker) mail(text string) string {
	_, domain, _ := strings.Cut(strings.ToLower(text), "@")
	if first, _, _ := strings.Cut(domain, "."); first == "odata" || first == "redfish" || first == "message" { // an annotation
		return text
	}
	return m.name("mail-", text)
}

func (m *masker) uuid(text string) string {
	if node.ParseGUID(text).OrNone().IsZero() {
		return text
	}
	standIn := m.of("uuid", text, func(n int) string { return fmt.Sprintf("00000000-0000-1000-8000-%012x", n) })
	m.note(strings.ReplaceAll(text, "-", ""), strings.ReplaceAll(standIn, "-", ""))
	return standIn
}

func (m *masker) mac(text string) string {
	separator := text[2:3]
	bare := strings.ReplaceAll(text, separator, "")
	standIn := m.bareMAC(bare)
	var pairs []string
	for i := 0; i+2 <= len(standIn); i += 2 {
		pairs = append(pairs, standIn[i:i+2])
	}
	return strings.Join(pairs, separator)
}

// bareMAC replaces a MAC address without separators.
func (m *masker) bareMAC(text string) string {
	bare := strings.ToLower(text)
	if strings.Trim(bare, "0") == "" || strings.Trim(bare, "f") == "" {
		return text
	}
	standIn := m.of("mac", bare, func(n int) string { return fmt.Sprintf("02%0*x", len(bare)-2, n) })
	m.note(bare, standIn) // ids and host names are made of it
	m.note(withDots(bare), withDots(standIn))
	return standIn
}

// ipv6 leaves alone what mac has just made, since eight pairs are a valid address too. It also finds an address behind a label and a colon.
func (m *masker) ipv6(text string) string {
	if macForm.FindString(text) == text {
		return text
	}
	if _, err := netip.ParseAddr(text); err == nil {
		return m.ip(text)
	}
	if address, atEnd := strings.CutSuffix(text, ":"); atEnd {
		return m.ipv6(address) + ":"
	}
	label, rest, _ := strings.Cut(text, ":")
	if _, err := netip.ParseAddr(rest); err == nil {
		return label + ":" + m.ip(rest)
	}
	return text
}

// ip takes stand-ins from the networks for benchmarks and for documentation (RFC 2544, RFC 3849).
func (m *masker) ip(text string) string {
	a, err := netip.ParseAddr(text)
	isNetmask := strings.HasPrefix(text, "255.")
	if err != nil || a.IsUnspecified() {
		return text
	}
	if isNetmask || m.versions[text] {
		return text
	}
	return m.of("ip", a.String(), func(n int) string {
		if a.Is6() {
			return fmt.Sprintf("2001:db8::%x", n)
		}
		return fmt.Sprintf("198.18.%d.%d", n>>8&0xff, n&0xff)
	})
}
