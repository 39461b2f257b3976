// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"ferrite/internal/errcode"
	"ferrite/node"
)

// A node keeps a digest of each field of its deployment, to tell a repeat from somebody else's request. The digests are
// stored as a URL's query, so their names and their calculation must not change. The keys have a second digest, without
// their comments. Release 0.7.0 stores and compares only the first.

// packed stands for the digest of a config drive's image. That holds the time of its making, so it equals any drive.
const packed = "packed"

func (q Request) hasPackedDrive() bool {
	text := node.Text(q.Configdrive)
	return text != "" && !strings.HasPrefix(text, "http")
}

// digests has the fields that the request gives, without the image or the installer's files, which the node shows.
func (q Request) digests() url.Values {
	keys, _ := ParseKeys(q.SSHKeys) // Check has refused bad ones
	slices.Sort(keys)
	installer := cmp.Or(q.Installer, &Installer{})

	all := url.Values{}
	if q.hasPackedDrive() {
		all.Set("configdrive", packed)
	}
	for field, value := range map[string]any{
		"hostname": cmp.Or(q.Hostname, nodeName), // with it, no record is empty
		"ssh_keys": strings.Join(keys, "\n"), "user_data": q.UserData, "configdrive": q.Configdrive,
		"root_disk": q.RootDisk, "ip": q.IP, "gateway": q.Gateway, "dns": q.DNS, "mac": q.MAC,
		"bond": q.Bond, "bond_mode": q.BondMode, "vlan": q.VLAN,
		"kernel_arguments": installer.Arguments, "answer_file": hex.EncodeToString(installer.AnswerFile),
	} {
		isUnset := value == nil || value == "" || value == 0
		if isUnset || all.Has(field) {
			continue
		}
		all.Set(field, digestOf(value))
	}

	if len(keys) > 0 {
		all.Add("ssh_keys", digestOf(strings.Join(withoutComments(keys), "\n")))
	}
	return all
}

func digestOf(value any) string {
	hash := sha256.New()
	_ = json.NewEncoder(hash).Encode(value) // it was read from JSON
	return hex.EncodeToString(hash.Sum(nil)[:8])
}

// withoutComments reduces the lines of [ParseKeys] to what gives access: the options and the key.
func withoutComments(keys []string) (bare []string) {
	for _, line := range keys {
		key, _, options, _ := parseKeyLine(line) // ParseKeys has read it
		bare = append(bare, strings.TrimSpace(strings.Join(options, ",")+" "+string(ssh.MarshalAuthorizedKey(key))))
	}
	slices.Sort(bare)
	return slices.Compact(bare)
}

// storedDigests returns those of a node's instance. One from Ironic's requests or from before 0.7.0 has none.
func storedDigests(n *node.Node) url.Values {
	all, _ := url.ParseQuery(node.Text(n.DriverInternalInfo[node.RequestDigestsKey])) // Digests has written it
	return all
}

// Digests returns what a node keeps of the request; "" = nothing new. What a rebuild leaves as it is keeps its digest.
func (q Request) Digests(n *node.Node) string {
	if !q.Rebuild {
		return q.digests().Encode()
	}

	all := storedDigests(n)
	if len(all) == 0 {
		return ""
	}
	all.Del("kernel_arguments")
	all.Del("answer_file")
	if q.Fresh {
		maps.DeleteFunc(all, func(field string, _ []string) bool { return field != "root_disk" })
	}
	if q.RootDisk != "" {
		all.Set("root_disk", digestOf(q.RootDisk))
	}
	if q.Fresh || q.MakesDrive() || q.Configdrive != nil {
		all.Del("ssh_keys")
		all.Del("user_data")
		all.Del("configdrive")
		maps.Copy(all, q.digests())
	}
	return all.Encode()
}

// checkRepeat refuses a deployment of an active node that is known to have got another request.
func (q Request) checkRepeat(image Image, m Machine) error {
	n := m.Node
	first := storedDigests(n)
	otherLessee := q.Lessee != "" && q.Lessee != n.Lessee
	mayDiffer := len(first) > 0 || otherLessee
	if q.Rebuild || n.ProvisionState != node.Active || !mayDiffer {
		return nil
	}

	var fields []string
	if otherLessee {
		fields = append(fields, "lessee")
	}
	switch {
	case q.Installer == nil && !image.isIn(n.InstanceInfo):
		fields = append(fields, "image")
	case q.Installer != nil && !q.Installer.hasInstalled(n):
		fields = append(fields, "installer")
	}
	if !q.Abridged && len(first) > 0 {
		fields = append(fields, differences(first, q.digests())...)
	}
	if m.hasSystemOn(q.RootDisk) { // a repeat may spell its root disk in another way, or leave it out
		fields = slices.DeleteFunc(fields, func(field string) bool { return field == "root_disk" })
	}
	if len(fields) == 0 {
		return nil
	}

	return errcode.Mark(errcode.DeploymentDiffers, fmt.Errorf("it is %q and was left alone: its deployment differs in %s; "+
		"check whose it is before you rebuild or undeploy it", node.Active, strings.Join(fields, ", ")))
}

func differences(a, b url.Values) []string {
	both := maps.Clone(a)
	maps.Copy(both, b)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(both)), func(field string) bool {
		isPacked := a.Get(field) == packed || b.Get(field) == packed
		mayBeEqual := isPacked && a.Has(field) && b.Has(field)
		sharesDigest := slices.ContainsFunc(a[field], func(digest string) bool { return slices.Contains(b[field], digest) })
		return mayBeEqual || sharesDigest
	})
}

// mayDiffer reports whether a request has parts that checkRepeat could not compare.
func (q Request) mayDiffer(m Machine) bool {
	first := storedDigests(m.Node)
	if len(first) == 0 {
		return q.MakesDrive() || q.Configdrive != nil || !m.hasSystemOn(q.RootDisk) || q.Installer != nil
	}
	return q.hasPackedDrive() || first.Get("configdrive") == packed
}
