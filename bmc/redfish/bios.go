// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/biosregistry"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// biosTime is how long a machine may take from power on until its new settings show.
const biosTime = 15 * time.Minute

// unchangedTime is how long a boot that should change the settings may show no change.
const unchangedTime = 5 * time.Minute

// maxBIOSBytes bounds the cached settings, which must fit into one entry of the log.
const maxBIOSBytes = 360 << 10

func (m *machine) bios() (object, error) {
	o, err := m.Optional(m.system.Link("Bios"))
	if o == nil {
		return nil, cmp.Or(err, m.unsupported("bios"))
	}
	return o, nil
}

func (m *machine) registry(bios object) biosregistry.Registry {
	return biosregistry.Read(m.Reader, m.Root, bios, func(path string) object {
		var r engine.Response
		_ = m.client.InMemory(m.ctx, m.by, func(by engine.Caller) error { // Without the registry, the BMC checks the values.
			return m.whileBusy(func() (err error) {
				r, err = m.client.Do(m.ctx, by, engine.Request{Method: http.MethodGet, Path: path, Large: true})
				return err
			})
		})
		return r.Object
	})
}

// BIOSSettings reads the attributes in force, with what the registry of their model says of them.
func (d driver) BIOSSettings(ctx context.Context, n *node.Node) ([]node.BIOSSetting, error) {
	return query(ctx, d, n, "get BIOS settings", func(m *machine) ([]node.BIOSSetting, error) {
		bios, err := m.bios()
		if err != nil {
			return nil, err
		}
		if all := d.shelf.Settings(m.system, bios); all != nil {
			return m.cacheable(all), nil
		}
		return m.describeBIOS(bios), nil
	})
}

// describeBIOS reads the machine's own registry.
func (m *machine) describeBIOS(bios object) []node.BIOSSetting {
	registry := m.looking().registry(bios)
	all := []node.BIOSSetting{}
	for _, name := range slices.Sorted(maps.Keys(bios.Object("Attributes"))) {
		all = append(all, registry.Describe(name))
	}
	all = m.cacheable(all)
	m.driver.shelf.Put(m.system, bios, all)
	return all
}

// cacheable returns the settings that fit into maxBIOSBytes.
func (m *machine) cacheable(all []node.BIOSSetting) []node.BIOSSetting {
	size := 0
	for i, s := range all {
		encoded, _ := json.Marshal(s) // plain fields
		if size += len(encoded); size > maxBIOSBytes {
			m.cfg.Logger.Warn("a BIOS has more settings than can be cached", "node", m.node.UUID, "found", len(all), "cached", i)
			return slices.Clone(all[:i])
		}
	}
	return all
}

func (m *machine) cacheBIOS(object) (*node.Learned, error) {
	bios, err := m.bios()
	if err != nil {
		return &node.Learned{}, err
	}
	return &node.Learned{BIOS: m.describeBIOS(bios)}, nil
}

// wantedAttributes checks the settings of a step. expected holds those that can be read back, which passwords cannot.
func (m *machine) wantedAttributes(bios, args object) (wanted, expected map[string]any, _ error) {
	list, _ := args["settings"].([]any)
	settings := args.Objects("settings")
	if len(list) == 0 || len(list) != len(settings) || slices.ContainsFunc(settings, func(s object) bool { return s.Text("name") == "" || s["value"] == nil }) {
		return nil, nil, m.badArgument("bios.apply_configuration wants the argument settings, a list of objects with name and value")
	}
	wanted, expected, names, problems := m.registry(bios).Convert(settings)
	if problems != nil {
		return nil, nil, m.badArgument("Redfish BIOS apply configuration failed for node %s, invalid value for setting(s): %s. %s",
			m.node.UUID, resource.Clip(strings.Join(names, ", ")), resource.Clip(strings.Join(problems, "; ")))
	}
	return wanted, expected, nil
}

// differing returns the names of the wanted attributes that have another value.
func differing(wanted, current object) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(wanted)), func(name string) bool { return resource.Text(wanted[name]) == resource.Text(current[name]) })
}

// applyBIOS stages settings and has the machine rebooted (spec redfish-driver.md section 7).
func (m *machine) applyBIOS(args object) (*node.Learned, error) {
	bios, err := m.bios()
	if err != nil {
		return nil, err
	}
	wanted, expected, err := m.wantedAttributes(bios, args)
	if err != nil {
		return nil, err
	}
	pending, err := m.pendingBIOS(bios)
	if err != nil {
		return nil, err
	}
	current, staged := bios.Object("Attributes"), pending.Object("Attributes")
	if len(wanted) == 0 || len(differing(wanted, current))+len(differing(staged, current)) == 0 {
		return m.cacheBIOS(nil)
	}
	body := object{"Attributes": wanted}
	if slices.Contains(bios.Texts("@Redfish.Settings", "SupportedApplyTimes"), "OnReset") {
		body["@Redfish.SettingsApplyTime"] = object{"ApplyTime": "OnReset"}
	}
	// After a takeover the settings may be staged already, and Dell refuses them a second time.
	if err := m.stageBIOS(bios, pending, body, expected); err != nil && (resource.Status(err) == 0 || len(differing(wanted, staged)) > 0) {
		return nil, withoutPasswords(err, wanted, expected)
	}
	wait := object{"attributes": expected}
	if len(differing(expected, current)) == 0 { // no value will show that the boot has applied the rest
		wait["before"] = stamp(bios)
	}
	return then(node.RebootStep, spec("bios.await_settings", wait)), nil
}

// pendingBIOS returns the resource that takes new settings. AMI's firmware may not link to it, and creates it at the first change.
func (m *machine) pendingBIOS(bios object) (object, error) {
	linked := bios.Link("@Redfish.Settings", "SettingsObject")
	switch pending, err := m.Optional(cmp.Or(linked, path.Join(bios.Link(), "SD"))); {
	case pending != nil, err != nil && (linked != "" || resource.Status(err) != http.StatusBadRequest):
		return pending, err
	case linked != "":
		return object{"@odata.id": linked}, nil
	default:
		return bios, nil
	}
}

// stageBIOS sends the settings. So that no reboot is wasted, it fails if the BMC lists other values as pending afterwards.
func (m *machine) stageBIOS(bios, pending, body, expected object) error {
	r, err := m.modify(pending, body)
	if pending.Link() == bios.Link() && resource.Status(err) == http.StatusMethodNotAllowed {
		pending = object{"@odata.id": path.Join(bios.Link(), "SD")}
		r, err = m.modify(pending, body)
	}
	if err := m.accepted(r, err); err != nil || pending.Link() == bios.Link() || tasks.Path(r) != "" {
		return err
	}
	return m.confirm(r, nil, func() error {
		now, err := m.Optional(pending.Link())
		staged := now.Object("Attributes")
		if other := slices.DeleteFunc(differing(expected, staged), func(name string) bool { return staged[name] == nil }); len(other) > 0 {
			return notYet("the pending settings have other values for " + resource.Clip(strings.Join(other, ", ")))
		}
		return err
	})
}

// withoutPasswords drops the BMC's words from a refusal of settings that include a password: BMCs quote values, also escaped or in part.
func withoutPasswords(err error, wanted, readable object) error {
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		if readable.Has(name) && !node.SecretSetting(name) {
			continue
		}
		withheld := "The BMC's message is withheld because it may quote " + resource.Clip(name) + "."
		if e, ok := errors.AsType[*resource.Error](err); ok {
			hidden := *e
			hidden.Message, hidden.Extended = withheld, ""
			return &hidden
		}
		if q, ok := errors.AsType[quoting](err); ok && q.words != "" {
			return quoting{q.error, withheld}
		}
	}
	return err
}

func digest(attributes object) string {
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(fmt.Append(nil, attributes)))
}

// stamp changes when an attribute does, or when the BMC records that a boot has applied settings.
func stamp(bios object) string {
	return digest(bios.Object("Attributes")) + "-" + digest(object{"at": bios.Text("@Redfish.Settings", "Time"), "tag": bios.Text("@Redfish.Settings", "ETag")})
}

// rejectedSettings names what the last boot has refused to apply. It quotes no text, because that may hold a password.
func rejectedSettings(bios object) string {
	var all []string
	for _, message := range tasks.Rejections(bios.Objects("@Redfish.Settings", "Messages")) {
		all = append(all, strings.Join(append([]string{tasks.MessageID(message)}, message.Texts("RelatedProperties")...), " "))
	}
	return resource.Clip(strings.Join(all, ", "))
}

func (m *machine) resetBIOS(object) (*node.Learned, error) {
	bios, err := m.bios()
	if err != nil {
		return nil, err
	}
	defaults, wait := m.registry(bios).Defaults(), object{}
	if current := bios.Object("Attributes"); len(defaults) == 0 || len(differing(defaults, current)) > 0 {
		wait["before"] = digest(current) // a change will show that the reset has happened
	}
	return then(node.RebootStep, spec("bios.await_settings", wait)), m.act("Bios.ResetBios", nil, bios.Link())
}

func (m *machine) awaitBIOS(args object) (*node.Learned, error) {
	bios, err := m.Get(m.system.Link("Bios"))
	if err != nil {
		return nil, err
	}
	current := bios.Object("Attributes")
	before, rejected := args.Text("before"), rejectedSettings(bios)
	unchanged := before == digest(current) || before == stamp(bios)
	switch missing := differing(args.Object("attributes"), current); {
	case len(missing) > 0 && !m.within(biosTime):
		if rejected != "" {
			rejected = " The BIOS reports: " + rejected + "."
		}
		return nil, refusal(m.node, node.Internal, "Redfish BIOS apply_configuration step failed. Attributes {'%s'} are not updated.%s",
			strings.Join(missing, "', '"), rejected) // without the values, which may be passwords
	case bios.Bool("ResetBiosToDefaultsPending") && !m.within(biosTime):
		return nil, refusal(m.node, node.Internal, "The reset of the BIOS settings is still pending %s after the reboot. Check that the machine boots.", biosTime)
	case len(missing) > 0, bios.Bool("ResetBiosToDefaultsPending"), unchanged && m.within(unchangedTime):
		return nil, errPending
	case rejected != "" && args.Has("attributes") && before != "" && !unchanged:
		return nil, refusal(m.node, node.Internal, "Redfish BIOS apply_configuration step failed. The BIOS reports: %s.", rejected)
	default:
		return m.cacheBIOS(nil)
	}
}
