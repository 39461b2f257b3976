// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"ferrite/deploy/instance/answerfile"
	"ferrite/internal/text/prose"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
)

// Installer is a system's own setup program, as a user asks for it. Package client documents the fields.
type Installer struct {
	Kernel     string `json:"kernel,omitempty"`
	Initrd     string `json:"initrd,omitempty"`
	ISO        string `json:"iso,omitempty"`
	Arguments  string `json:"kernel_arguments,omitempty"`
	AnswerFile []byte `json:"answer_file,omitempty"`
	AnswerName string `json:"answer_name,omitempty"`
	Timeout    int    `json:"timeout,omitempty"`

	UntilPowerOff      bool `json:"until_power_off,omitempty"`
	Reinstall          bool `json:"reinstall,omitempty"`
	RiskProtectedDisks bool `json:"risk_protected_disks,omitempty"`
}

const (
	maxArguments = 1024          // bytes; a kernel takes 2048 with the URLs filled in
	maxTimeout   = 7 * 24 * 3600 // seconds
)

// checkInstaller is the part of Check for a request with an installer.
func (q Request) checkInstaller() error {
	i := q.Installer
	switch {
	case cmp.Or(q.Image, q.Checksum, q.Format) != "":
		return errors.New("an installer replaces the image: leave out image, checksum and format")
	case cmp.Or(q.SSHKeys, q.UserData, q.RootDisk) != "":
		return errors.New("an installer takes its keys, its user data and its disk from its answer file: leave them out of the request")
	case i.ISO != "" && cmp.Or(i.Kernel, i.Initrd, i.Arguments) != "":
		return errors.New("an ISO image has its own kernel, initrd and kernel arguments: leave them out")
	case i.ISO == "" && (i.Kernel == "" || i.Initrd == ""):
		return errors.New("the installer is incomplete: wanted a kernel and an initrd, or an ISO image")
	case len(i.Arguments) > maxArguments:
		return fmt.Errorf("the kernel arguments have %d bytes: wanted at most %d", len(i.Arguments), maxArguments)
	case len(i.AnswerFile) > answerfile.MaxSize:
		return fmt.Errorf("the answer file has %d bytes: wanted at most %d", len(i.AnswerFile), answerfile.MaxSize)
	case i.Timeout < 0 || i.Timeout > maxTimeout:
		return fmt.Errorf("the installer's timeout is %d s: wanted at most a week", i.Timeout)
	}
	for _, url := range []string{i.Kernel, i.Initrd, i.ISO} {
		usable := url == "" || isWeb(url) || strings.HasPrefix(url, "file:///")
		if !usable || len(url) > maxURL {
			return fmt.Errorf("the installer's URL %.100q is invalid: wanted http://, https:// or file:///, and at most %d bytes", redact.URLs(url), maxURL)
		}
	}
	if i.hasDrive() {
		return cmp.Or(answerfile.CheckName(i.AnswerName), i.checkPlaceholders())
	}
	return i.checkPlaceholders()
}

// hasDrive reports whether the answer file lies on a drive.
func (i *Installer) hasDrive() bool { return i.ISO != "" && len(i.AnswerFile) > 0 }

func (i *Installer) placeholders() []answerfile.Name {
	return append(answerfile.Names(i.AnswerFile), answerfile.Names([]byte(i.Arguments))...)
}

// checkPlaceholders refuses an installation that would erase the disks and then wait in vain.
func (i *Installer) checkPlaceholders() error {
	used, fetches := i.placeholders(), len(i.AnswerFile) > 0 && i.ISO == ""
	for _, name := range used {
		if !slices.Contains(answerfile.All(), name) {
			return fmt.Errorf("%.60s is no placeholder: wanted one of %s", name, prose.OneOf(answerfile.All()))
		}
	}
	switch {
	case fetches && !strings.Contains(i.Arguments, string(answerfile.AnswerURL)):
		return fmt.Errorf("the kernel arguments do not name the answer file: add inst.ks=%[1]s, url=%[1]s, or what else the installer reads", answerfile.AnswerURL)
	case !fetches && slices.Contains(used, answerfile.AnswerURL):
		return fmt.Errorf("%s stands for nothing: only an installer with a kernel and an answer file has that URL", answerfile.AnswerURL)
	case !i.UntilPowerOff && !slices.Contains(used, answerfile.DoneURL):
		return fmt.Errorf("nothing would end the installation: let the answer file fetch %s as its last action, or use --until-power-off", answerfile.DoneURL)
	}
	return nil
}

// hasInstalled reports whether the node's instance is from this installer.
func (i *Installer) hasInstalled(n *node.Node) bool {
	last, _ := n.Installation()
	return n.ProvisionState == node.Active && [3]string{last.Kernel, last.Initrd, last.ISO} == [3]string{i.Kernel, i.Initrd, i.ISO}
}

// planInstaller is Plan for a request with an installer.
func (q Request) planInstaller(m Machine) (p Plan, err error) {
	p.Addresses, p.Warnings, p.Patch = []string{}, []string{}, []Op{}
	i, network := q.Installer, m.network()
	if i.hasInstalled(m.Node) {
		p.Unchanged = true
		if q.mayDiffer(m) {
			p.warn("an active node keeps the answers that it was installed with")
		}
		p.connect("", network)
		return p, nil
	}
	if err := q.Admit(m.Node); err != nil {
		return p, err
	}
	p.setImage(Image{}, m.InstanceInfo) // a rebuild must not write the image of an earlier attempt
	if network, err = p.setNetwork(q, m); err != nil {
		return p, err
	}
	host, used := q.hostname(cmp.Or(m.Name, m.UUID)), i.placeholders()
	values := addressValues(network)
	if slices.Contains(used, answerfile.Hostname) {
		if err := checkHostname(host); err != nil {
			return p, err
		}
		p.Hostname, values[answerfile.Hostname] = host, host
	} else if q.Hostname != "" {
		p.Warnings = append(p.Warnings, fmt.Sprintf("the host name is not used: the answer file lacks %s", answerfile.Hostname))
	}
	for _, name := range used {
		if value, ofAddress := values[name]; ofAddress && value == "" {
			return p, fmt.Errorf("it has no value for %s: give ip, gateway and dns in the request, or set them on the node", name)
		}
	}
	if p.connect("", network); p.Connect != "" && !slices.Contains(used, answerfile.IP) {
		p.Warnings = append(p.Warnings, fmt.Sprintf("the answer file lacks %s, so the address holds only with a DHCP reservation", answerfile.IP))
	}
	if link := linkOf(network); link != "" {
		p.Warnings = append(p.Warnings, fmt.Sprintf("no placeholder tells the installer of the node's network (%s), so the answer file must set that up", link))
	}
	if i.hasDrive() && !slices.Contains(knownAnswerNames, strings.ToLower(i.AnswerName)) {
		p.Warnings = append(p.Warnings, fmt.Sprintf("the installer finds the answer file %q only if its image names that file: the usual names are %s",
			i.AnswerName, prose.OneOf(knownAnswerNames)))
	}
	if i.staysOnCD(m.Node) && !slices.Contains(used, answerfile.StartedURL) {
		p.Warnings = append(p.Warnings, fmt.Sprintf("if the firmware ignores the boot device and boots the CD again, the installer starts over: "+
			"the installer prevents that by fetching %s first", answerfile.StartedURL))
	}
	p.Installer, err = i.filled(values)
	return p, err
}

// knownAnswerNames are the files that installers look for on a drive.
var knownAnswerNames = []string{"ks.cfg", "autounattend.xml", answerfile.NoCloudFile}

// staysOnCD reports whether the installer boots from a CD, and has no answer file whose download would withdraw that CD.
func (i *Installer) staysOnCD(n *node.Node) bool {
	return i.ISO != "" || len(i.AnswerFile) == 0 && strings.HasSuffix(n.Interfaces["boot"], "virtual-media")
}

// addressValues returns what a node's first address gives to the placeholders; "" = nothing.
func addressValues(network map[string]any) map[answerfile.Name]string {
	values := map[answerfile.Name]string{answerfile.IP: "", answerfile.Prefix: "", answerfile.Netmask: "", answerfile.Gateway: "", answerfile.DNS: "", answerfile.MAC: ""}
	addresses := hostaddr.Addresses(network)
	if len(addresses) == 0 {
		return values
	}
	ip := addresses[0].IP
	values[answerfile.IP], values[answerfile.Prefix], values[answerfile.MAC] = ip.Addr().String(), strconv.Itoa(ip.Bits()), addresses[0].MAC
	values[answerfile.Netmask] = net.IP(net.CIDRMask(ip.Bits(), ip.Addr().BitLen())).String()
	c, _, _ := hostaddr.Read(network)
	for _, gateway := range c.Gateways {
		if gateway.Is4() == ip.Addr().Is4() {
			values[answerfile.Gateway] = gateway.String()
		}
	}
	if len(c.DNS) > 0 { // installers disagree on what separates several
		values[answerfile.DNS] = c.DNS[0].String()
	}
	return values
}

// filled returns the installer of one node. Its sender adds the secret.
func (i *Installer) filled(values map[answerfile.Name]string) (*node.Installer, error) {
	out := &node.Installer{
		Kernel: i.Kernel, Initrd: i.Initrd, ISO: i.ISO, Arguments: string(answerfile.Fill([]byte(i.Arguments), values)), Answers: answerfile.Fill(i.AnswerFile, values),
		UntilOff: i.UntilPowerOff, Timeout: time.Duration(i.Timeout) * time.Second, Reinstall: i.Reinstall, RiskProtected: i.RiskProtectedDisks,
	}
	if i.hasDrive() {
		out.AnswerName = i.AnswerName
	}
	if len(out.Answers) > answerfile.MaxSize {
		return nil, fmt.Errorf("the answer file has %d bytes with its values: wanted at most %d", len(out.Answers), answerfile.MaxSize)
	}
	return out, nil
}
