// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recording

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// These match the names of the properties that hold such a value, those of vendors included.
var (
	secretKey = regexp.MustCompile(`(?i)(pass(word|wd|phrase)|pwd|psk|credential|(^|admin|user|root|bind|setup|[._])pass|(^|[._ ])pin|(?-i:[a-z]PIN)|secret|token|community(name|string)?|key(string|tab)?|certificate(string)?|licensestring|diagnosticdata)s?\d*$`)
	serialKey = regexp.MustCompile(`(?i:serial[ _-]?(number|num|no)?|(service|asset)[ _-]?tag|identificationnumber|servicecode|serviceidentification|ppid|durablename|ww[np]?n|wwid|sasaddress|[gu]uid|eui(64)?|[in]qn|initiatorname|fingerprint)s?$|SN$`)
	hostKey   = regexp.MustCompile(`(?i)((host|domain|dns|server|system|common|machine)_?name|fqdn|domain|(name|ntp)servers|hostaddress)s?$`)
	personKey = regexp.MustCompile(`(?i)^(.*user_?name|.*contact(name)?|.*phonenumber|organization(alunit)?|street|city|postalcode|building|room(name)?|rack(name)?|datacenter|gpscoords|latitude|longitude)$`)
	macKey    = regexp.MustCompile(`(?i)mac(addr(ess)?)?\d*$`)
)

// masker replaces what must not be shared. It goes over a file twice: first it learns the values, then it replaces them. So a serial
// number also goes from a link or a log entry that comes before the property which shows what it is.
type masker struct {
	standIns
	password string
	versions map[string]bool   // texts that look like addresses, and are versions
	literals *strings.Replacer // nil = it is still learning
}

func newMasker(from Origin) *masker {
	m := &masker{standIns: newStandIns(), password: from.Password, versions: map[string]bool{}}
	basic := base64.StdEncoding.EncodeToString([]byte(from.User + ":" + from.Password))
	for _, secret := range []string{from.Password, url.QueryEscape(from.Password), basic} {
		m.note(secret, node.Masked)
	}
	m.host(from.Host)
	m.name("name-", from.User)
	return m
}

func (m *masker) mask(f *File) {
	m.walk(f)
	m.literals = m.replacer()
	m.walk(f)
}

func (m *masker) walk(f *File) {
	for i := range f.Redfish {
		x := &f.Redfish[i]
		if token := x.Headers[tokenHeader]; token != "" && m.literals == nil {
			m.name("token-", token) // some BMCs also use it in the session's path
		}
		x.Path, x.Text = m.property("", x.Path), m.property("", x.Text)
		m.texts(x.Headers)
		m.object("", x.Body)
	}
	m.texts(f.Settings)
	f.Report = m.value("", f.Report)
}

func (m *masker) texts(all map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(all)) {
		all[key] = m.property(key, all[key])
	}
}

func (m *masker) object(name string, o map[string]any) {
	maker, _ := o["Manufacturer"].(string)
	label := labelOf(o)
	for _, key := range slices.Sorted(maps.Keys(o)) { // in order, so that the same answers give the same file
		meaning := key
		switch {
		case key == "SKU" && strings.HasPrefix(strings.ToLower(maker), "dell"):
			meaning = "ServiceTag"
		case secretKey.MatchString(name) && !strings.HasPrefix(key, "@"): // all of a secret is secret, except a link to it
			meaning = name
		case label != "" && (key == "Value" || key == "CurrentValue"):
			meaning = label
		}
		value := m.value(meaning, o[key])
		_, isObject := value.(map[string]any) // a list of locations has a drive's bay or a registry's files
		if isObject && m.literals != nil && locationKey.MatchString(key) {
			value = withoutLocation(value)
		}
		if strings.ContainsAny(key, digits) { // the name itself may hold an address or a serial number
			delete(o, key)
			key = m.property("", key)
		}
		o[key] = value
	}
}

// labelOf returns the name in a pair like {"Name": "Password", "Value": "x"}.
func labelOf(o resource.Object) string {
	return cmp.Or(o.Text("AttributeName"), o.Text("Key"), o.Text("Name"))
}

func (m *masker) value(key string, v any) any {
	switch v := v.(type) {
	case map[string]any:
		m.object(key, v)
	case []any:
		for i := range v {
			v[i] = m.value(key, v[i])
		}
	case string:
		return m.property(key, v)
	case json.Number, float64:
		private := secretKey.MatchString(key) || serialKey.MatchString(key) || personKey.MatchString(key)
		if private {
			return 0
		}
	}
	return v
}

// property returns a text as it may be shared, or unchanged while the masker learns.
func (m *masker) property(key, text string) string {
	masked := m.byKey(key, text)
	if m.literals == nil {
		return text
	}
	return masked
}

func (m *masker) byKey(key, text string) string {
	// A value with a form of its own gets a stand-in of that form, under any name.
	switch formed := hasForm(text); {
	case text == "":
		return text
	case secretKey.MatchString(key) || m.betrays(text):
		return node.Masked
	case imageKey.MatchString(key):
		return m.image(text)
	case formed && !versionKey.MatchString(key):
	case macKey.MatchString(key) && bareMAC.MatchString(text):
		return m.bareMAC(text)
	case serialKey.MatchString(key), macKey.MatchString(key), dellPartID.MatchString(text):
		return m.serial(text)
	case hostKey.MatchString(key):
		return m.host(text)
	case personKey.MatchString(key):
		return m.name("name-", text)
	case versionKey.MatchString(key):
		m.noteVersions(text)
	}
	return m.freeText(key, text)
}

// betrays reports whether a text has to go whole. In a sentence, the gap would give away a password that is a word.
func (m *masker) betrays(text string) bool {
	inSentence := strings.Contains(text, " ") && strings.Contains(text, m.password)
	return m.password != "" && (text == m.password || inSentence)
}

var word = regexp.MustCompile(`[\w-]+`)

func (m *masker) freeText(key, text string) string {
	text = m.byForm(key, text)
	if m.literals == nil {
		return text
	}
	text = m.literals.Replace(text)
	if !strings.Contains(text, " ") && key != "MessageArgs" { // a link or one of Redfish's fixed values, which only looks like a short name
		return text
	}
	return word.ReplaceAllStringFunc(text, func(w string) string { return cmp.Or(m.words[strings.ToLower(w)], w) })
}
