// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package arrival

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"ferrite/cluster/join"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/internal/config"
)

// Report is what the operator must know before the hosts start.
type Report struct {
	SignIn   string // auth_strategy
	Warnings []string
	Missing  []string // gaps that the site must close itself
	Needs    []string // paths that the settings name, and that were not copied
}

// host is one conductor while its files are made.
type host struct {
	join.Host
	site     join.Site
	source   string            // the folder of its ironic.conf
	files    []config.File     // Ironic's, and the drop-in
	local    map[string]string // site.Paths, as this computer finds them
	settings *config.Config    // the result of the last load
	newUser  bool              // it needs the plan's first user
	report   *Report
}

// Prepare gives the plan its Sites. sources has one ironic.conf for all hosts, or one for each.
func Prepare(plan *join.Plan, sources []string) (Report, error) {
	var r Report
	if len(sources) != 1 && len(sources) != len(plan.Hosts) {
		return r, fmt.Errorf("--from is given %d times for %d hosts: wanted it once, or once for each", len(sources), len(plan.Hosts))
	}

	var hosts []*host
	for i, member := range plan.Hosts {
		h := &host{Host: member, report: &r, local: map[string]string{}}
		if err := h.read(sources[i%len(sources)]); err != nil {
			return r, err
		}

		h.setAddresses(plan.Hosts, len(sources) == 1)
		if err := h.finish(); err != nil {
			return r, err
		}
		if err := h.checkListeners(plan.Hosts); err != nil {
			return r, err
		}
		hosts = append(hosts, h)
	}

	plan.Sites = map[string]join.Site{}
	for i, h := range hosts {
		for _, other := range hosts[:i] {
			if err := h.compare(other); err != nil {
				return r, err
			}
		}
		plan.Sites[h.Name] = h.site
	}
	plan.NoUser = !hosts[0].newUser
	r.SignIn = hosts[0].settings.String("auth_strategy")
	return r, nil
}

// read takes Ironic's files and those that they name, and adds what Ferrite needs.
func (h *host) read(source string) error {
	h.source = filepath.Dir(source)
	h.files = settings.ReadIronics(source, "--from")
	h.site = join.Site{Settings: map[string]string{}, Files: map[string][]byte{}, Paths: map[string][]string{}}
	h.site.Settings[config.IncludeKey] = filepath.Join(folder, filepath.Base(source))

	main := config.File{Text: h.files[0].Text}
	mayBeEmpty := filepath.Base(source) == "ironic.conf" && len(h.files) > 1
	if h.files[0].Err == nil && !main.IsINI() && !mayBeEmpty {
		return fmt.Errorf("--from %s: wanted an ironic.conf, which begins with a [section]", source)
	}

	for _, step := range []func() error{h.chooseSignIn, h.copyNamedFiles, h.copySettings} {
		if err := step(); err != nil {
			return err
		}
		if err := h.load(); err != nil {
			return err
		}
	}
	return nil
}

// load reads the settings as the conductor would with what has been decided so far.
func (h *host) load() (err error) {
	files := slices.Clone(h.files)
	for _, lines := range []map[string]string{{"name": h.Name, "data_dir": config.SystemDataDir}, h.site.Settings, h.local} {
		text, _ := yaml.Marshal(lines) // texts always encode
		files = append(files, config.File{Name: "ferrite.yaml", Text: text})
	}

	h.settings, err = settings.LoadForNewHost(files...)
	return err
}

// chooseSignIn adds a user and TLS where the API would otherwise be open to the network, or passwords would cross it in clear.
// Behind a local proxy, that one checks the logins.
func (h *host) chooseSignIn() error {
	s, err := config.Read(nil, nil, h.files...) // Load would refuse an open api_listen
	if err != nil {
		return err
	}

	onLoopback := s.Ironics("api.host_ip") != "" && s.Given("api_listen") && config.Loopback(s.String("api_listen"))
	onlyLocal := s.OnlySocket() || onLoopback
	if s.String("auth_strategy") == "keystone" || s.Bool("insecure") || onlyLocal {
		return nil
	}

	if !s.HTTPS() {
		h.site.Settings["api_tls_auto"] = "true"
		h.local["tls_ca"], h.local["tls_ca_key"] = "/etc/ferrite/ca.pem", "/etc/ferrite/ca.key"
		if !s.Given("agent.api_ca_file") {
			h.site.Paths["agent.api_ca_file"] = []string{"ca.pem"}
		}
		h.warn("Ironic's API has no TLS, but the cluster's has: give your clients and proxies its https address and ca.pem. " +
			"To keep plain HTTP, set insecure = true in [DEFAULT], and begin again")
	}
	if s.String("auth_strategy") != "noauth" {
		return nil
	}

	h.newUser = true
	h.site.Settings["auth_strategy"] = "http_basic"
	h.local["htpasswd_file"] = "/etc/ferrite/htpasswd"
	h.warn("Ironic's API has no sign-in, but the cluster's has: give your clients the login in admin.env. " +
		"To keep the API open to everybody, set insecure = true in [DEFAULT], and begin again")
	return nil
}

// finish judges the settings as "ferrite config check" does, but without the files that only the host has.
func (h *host) finish() error {
	if err := h.load(); err != nil {
		return err
	}

	var errs []error
	failures, _ := settings.PolicyFindings(h.settings)
	for _, text := range slices.Concat(h.settings.Unenforced(), failures) {
		errs = append(errs, errors.New(text))
	}

	for _, f := range settings.Unread(h.settings) {
		if slices.Contains(f.IronicOptions(), "automated_clean") {
			errs = append(errs, fmt.Errorf("%s is not read, but its automated_clean decides whether disks are erased: "+
				"copy it into ironic.conf.d if Ironic reads it, or else remove it from your copy", f.Name))
		}
	}

	for _, text := range settings.Warnings(h.settings) {
		h.warn(text)
	}
	for _, gap := range h.settings.Gaps() {
		addOnce(&h.report.Missing, gap.Problem)
	}

	h.listBootFiles()
	h.setAPI()
	return errors.Join(errs...)
}

// warn leaves out the folder of ironic.conf, so that a line which all hosts' files have is reported once.
func (h *host) warn(text string) {
	name := h.files[0].Name
	addOnce(&h.report.Warnings, strings.ReplaceAll(text, "file "+name, "file "+filepath.Base(name)))
}

func addOnce(list *[]string, text string) {
	if !slices.Contains(*list, text) {
		*list = append(*list, text)
	}
}
