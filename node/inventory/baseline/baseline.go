// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/inventory/hardware"
	"ferrite/node/inventory/selector"
)

// Bounds of one baseline.
const (
	MaxBytes         = 128 << 10 // as JSON; a job's request must hold it
	maxComponents    = 256
	maxSettings      = 2000
	maxSelectorBytes = 8 << 10
	maxTextBytes     = 1024 // of a name, version or value
)

// Baseline is what the nodes of a selector should have. It holds no secrets.
type Baseline struct {
	Name     string            `json:"name"`
	Selector string            `json:"selector"`
	Firmware []Component       `json:"firmware,omitempty"`
	BIOS     map[string]string `json:"bios,omitempty"` // settings by name
}

// Component is the firmware of one component, or of all that a pattern matches.
type Component struct {
	Component  string   `json:"component"`             // a name, or the beginning of names followed by *
	Device     string   `json:"device,omitempty"`      // only components of this model are meant
	Count      int      `json:"count,omitempty"`       // the machine must have at least so many of them; 0 = one
	Version    string   `json:"version"`               // the one that the image installs
	AlsoAccept []string `json:"also_accept,omitempty"` // versions that are left as they are

	URL      string `json:"url,omitempty"` // of the image; "" = drift is only reported
	Checksum string `json:"checksum,omitempty"`
	Source   string `json:"source,omitempty"`

	Targets    *[]string      `json:"targets,omitempty"`    // Redfish paths in place of the component's; empty = the BMC chooses, as for a bundle
	Parameters map[string]any `json:"parameters,omitempty"` // a vendor's additions to the request

	ShutDownFirst *bool `json:"shut_down_first,omitempty"` // the machine is shut down before the image is sent; nil = as its BMC is known to need
}

// Digest identifies the content of a baseline.
func (b *Baseline) Digest() string {
	data, _ := json.Marshal(b) // plain fields
	sum := sha256.Sum256(data)
	return fmt.Sprintf("%x", sum[:8])
}

// SettingNames returns the names of the BIOS settings, sorted.
func (b *Baseline) SettingNames() []string { return slices.Sorted(maps.Keys(b.BIOS)) }

var nameForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$`)

// CheckName refuses a text that cannot be the name of a baseline.
func CheckName(name string) error {
	if !nameForm.MatchString(name) {
		return fmt.Errorf(`the name is %.80q: wanted up to 63 letters, digits, ".", "-" and "_", like r650-2026`, name)
	}
	return nil
}

// Check returns the first reason why a baseline cannot be stored.
func (b *Baseline) Check() error {
	if _, err := b.compile(); err != nil {
		return err
	}
	data, _ := json.Marshal(b) // plain fields
	switch {
	case len(b.Firmware)+len(b.BIOS) == 0:
		return errors.New("it names neither firmware nor BIOS settings, so every node would be equal to it")
	case len(b.Firmware) > maxComponents || len(b.BIOS) > maxSettings:
		return fmt.Errorf("it has %d components and %d BIOS settings: wanted at most %d and %d", len(b.Firmware), len(b.BIOS), maxComponents, maxSettings)
	case len(data) > MaxBytes:
		return fmt.Errorf("it has %d KiB: wanted at most %d", len(data)>>10, MaxBytes>>10)
	}
	for i, c := range b.Firmware {
		if err := c.check(); err != nil {
			return fmt.Errorf("firmware entry %d (%.80s): %w", i+1, cmp.Or(c.Component, "without a name"), err)
		}
		if k := slices.IndexFunc(b.Firmware[:i], c.overlaps); k >= 0 {
			return fmt.Errorf("firmware entries %d and %d can both mean %.80s: keep one, and list further versions under also_accept", k+1, i+1, c.Component)
		}
	}
	for _, name := range b.SettingNames() {
		if err := checkSetting(name, b.BIOS[name]); err != nil {
			return fmt.Errorf("BIOS setting %.80q: %w", name, err)
		}
	}
	return nil
}

// compile checks the name, and returns the parsed selector.
func (b *Baseline) compile() (*selector.Selector, error) {
	if err := CheckName(b.Name); err != nil {
		return nil, err
	}
	if len(b.Selector) > maxSelectorBytes {
		return nil, fmt.Errorf("the selector has %d bytes: wanted at most %d; use wildcards or field terms like model=NAME", len(b.Selector), maxSelectorBytes)
	}
	s, err := selector.Parse(b.Selector)
	if err != nil {
		return nil, fmt.Errorf("selector: %w", err)
	}
	for _, f := range s.Fields() {
		if f.Source == selector.Baselines {
			return nil, errors.New("selector: the fields baseline and drift follow from baselines, so a baseline cannot use them")
		} else if f.Source != selector.Record {
			return nil, fmt.Errorf("selector: a baseline cannot use the field %s: choose its nodes by name, model, trait or a member of extra", f.Name)
		}
	}
	return s, nil
}

func (c Component) check() error {
	stem, isPattern := strings.CutSuffix(c.Component, "*")
	switch {
	case !isComponent(stem, isPattern):
		return errors.New(`wanted a component as "ferrite node firmware --all" lists it, like bios or bmc, or the beginning of several followed by *, like nic:*`)
	case c.Version == "" || slices.Contains(c.AlsoAccept, ""):
		return errors.New("a version is missing: wanted the text that the BMC reports")
	case c.Count < 0 || c.Count > 1 && !isPattern:
		return fmt.Errorf("the count is %d: wanted a positive number, and a component that ends in *", c.Count)
	case c.URL == "" && c.Checksum+c.Source != "":
		return errors.New("it has a checksum or a source, but no url")
	case redact.HasURLSecret(c.URL):
		return errors.New("the url has a login or signature, and readers can see baselines: set deploy.image_server_user, or serve the image without one")
	case holdsSecret(c.Parameters):
		return errors.New("a parameter may be a secret, and readers can see baselines: update this component with a step of your own")
	case c.URL != "" && c.Checksum == "":
		return errors.New("the checksum is missing: wanted the image's SHA-256 or SHA-512")
	}
	for _, text := range append([]string{c.Component, c.Device, c.Version}, c.AlsoAccept...) {
		if err := checkText(text); err != nil {
			return err
		}
		if text != strings.TrimSpace(text) {
			return fmt.Errorf("%.80q begins or ends with a blank, so nothing would be equal to it", text)
		}
	}
	if c.URL == "" {
		return nil
	}
	if c.Targets != nil && slices.ContainsFunc(*c.Targets, func(path string) bool { return !strings.HasPrefix(path, "/") || checkText(path) != nil }) {
		return errors.New("wanted paths like /redfish/v1/Chassis/1 as the targets")
	}
	c.Targets, c.Parameters = nil, nil // the driver judges the rest
	if c.Component == "bmc" {
		return hardware.Update(c.update("bmc")).Check()
	}
	return hardware.Update(c.update("bios")).Check()
}

func isComponent(name string, isPattern bool) bool {
	if name == "" || strings.Contains(name, "*") {
		return false
	}
	if isPattern {
		name += "0"
	}
	return node.IsComponent(name) || node.IsInventoryName(name)
}

// update returns the arguments with which firmware.update brings one component to the version.
func (c Component) update(component string) map[string]any {
	args := map[string]any{"component": component, "url": c.URL, "version": c.Version}
	for key, value := range map[string]string{"checksum": c.Checksum, "source": c.Source} {
		if value != "" {
			args[key] = value
		}
	}
	if len(c.AlsoAccept) > 0 { // the machine may have got one of them since its last reading
		args["also_accept"] = c.AlsoAccept
	}
	if c.Targets != nil {
		args["targets"] = *c.Targets
	}
	if c.ShutDownFirst != nil {
		args[node.ShutDownFirstKey] = *c.ShutDownFirst
	}
	if len(c.Parameters) > 0 {
		args["parameters"] = c.Parameters
	}
	return args
}

func holdsSecret(value any) bool {
	switch v := value.(type) {
	case string:
		return redact.HasURLSecret(v)
	case []any:
		return slices.ContainsFunc(v, holdsSecret)
	case map[string]any:
		return slices.ContainsFunc(slices.Collect(maps.Keys(v)), func(key string) bool { return node.SecretKey(key) || holdsSecret(v[key]) })
	default:
		return false
	}
}

func (c Component) names(component string) bool {
	if stem, isPattern := strings.CutSuffix(c.Component, "*"); isPattern {
		return strings.HasPrefix(component, stem)
	}
	return component == c.Component
}

func (c Component) means(i Installed) bool {
	return c.names(i.Component) && (c.Device == "" || c.Device == i.Device)
}

func (c Component) overlaps(other Component) bool {
	otherDevice := c.Device != "" && other.Device != "" && c.Device != other.Device
	return !otherDevice && (c.names(other.Component) || other.names(c.Component))
}

func (c Component) accepts(version string) bool {
	return version == c.Version || slices.Contains(c.AlsoAccept, version)
}

func checkSetting(name, value string) error {
	switch {
	case strings.TrimSpace(name) == "":
		return errors.New("the name is empty")
	case node.SecretSetting(name) || redact.HasURLSecret(value):
		return errors.New("it may be a secret, which cannot be read back and which readers must not see: set it with the step bios.apply_configuration")
	}
	return cmp.Or(checkText(name), checkText(value))
}

func checkText(text string) error {
	switch {
	case len(text) > maxTextBytes:
		return fmt.Errorf("%.40q... has %d bytes: wanted at most %d", text, len(text), maxTextBytes)
	case strings.ContainsFunc(text, func(c rune) bool { return !unicode.IsPrint(c) }):
		return fmt.Errorf("%.80q has an invisible character: type it again", text)
	}
	return nil
}
