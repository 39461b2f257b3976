// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nodefields

import (
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
	"ferrite/node/inventory/selector"
)

const (
	labelPrefix   = "__meta_ferrite_"
	maxLabels     = 32 // that a caller may add
	maxLabelBytes = 1024
)

var (
	usualLabels = []string{"name", "instance_name", "provision_state", "maintenance", "resource_class"}
	notInLabel  = regexp.MustCompile(`[^a-z0-9_]+`)
)

// Target is a node in the format of Prometheus's HTTP service discovery.
type Target struct {
	Addresses []string          `json:"targets"`
	Labels    map[string]string `json:"labels"`
}

// Discovery turns nodes into targets, with only the values that one caller may read.
type Discovery struct {
	Fields []selector.Field // all that it reads

	address func(*node.Node) string
	port    string
	labels  map[string]func(*node.Node) string
}

// Discovery checks a caller's arguments. address is "host" or "bmc", port may be "", and fields become further labels.
func (v View) Discovery(address, port string, fields []string) (*Discovery, error) {
	if number, err := strconv.ParseUint(port, 10, 16); port != "" && (err != nil || number == 0) {
		return nil, fmt.Errorf("the port is %.80q: wanted 1 to 65535", port)
	}
	if len(fields) > maxLabels {
		return nil, fmt.Errorf("there are %d fields: wanted at most %d", len(fields), maxLabels)
	}

	d := &Discovery{port: port, labels: map[string]func(*node.Node) string{}}
	switch address {
	case "host":
		d.address = hostAddress
	case "bmc":
		bmc, _ := selector.Find("bmc") // it is in the list
		d.address = d.read(v, bmc)
	default:
		return nil, fmt.Errorf("the address is %.80q: wanted host or bmc", address)
	}

	for _, name := range slices.Concat(usualLabels, fields) {
		f, err := selector.Find(name)
		if err != nil {
			return nil, fmt.Errorf("%.80q: %w", name, err)
		}
		d.labels[labelPrefix+notInLabel.ReplaceAllString(strings.ToLower(name), "_")] = d.read(v, f)
	}
	return d, nil
}

// read adds a field, and returns the function that spells it. That returns "" for a value that is unset or hidden.
func (d *Discovery) read(v View, f selector.Field) func(*node.Node) string {
	d.Fields = append(d.Fields, f)
	bound, readable := f.Bind(v.Lookups), v.Readable(f)

	return func(n *node.Node) string {
		value := bound.Value(n)
		if value == nil || !readable(n) {
			return ""
		}
		if list, ok := value.([]string); ok {
			return strings.Join(list, ",")
		}
		return fmt.Sprint(value)
	}
}

// Target returns the target of a node, unless that has no address.
func (d *Discovery) Target(n *node.Node) (Target, bool) {
	address := hostAndPort(d.address(n), d.port)
	if address == "" {
		return Target{}, false
	}

	labels := map[string]string{labelPrefix + "uuid": n.UUID}
	for name, read := range d.labels {
		if value := read(n); value != "" && len(value) <= maxLabelBytes {
			labels[name] = value
		}
	}
	return Target{[]string{address}, labels}, true
}

// hostAddress is the first static address of a node's instance, or else of the node.
func hostAddress(n *node.Node) string {
	addresses := hostaddr.Addresses(hostaddr.OfInstance(n.NetworkData, n.InstanceInfo))
	if len(addresses) == 0 {
		return ""
	}
	return addresses[0].IP.Addr().String()
}

// hostAndPort spells an address or URL as Prometheus wants it. A port replaces the one in the address.
func hostAndPort(address, port string) string {
	if ip, err := netip.ParseAddr(address); err == nil && ip.Is6() {
		address = "[" + address + "]"
	}
	if !strings.Contains(address, "://") {
		address = "//" + address
	}

	parsed, err := url.Parse(address)
	switch {
	case err != nil || parsed.Hostname() == "":
		return ""
	case port == "":
		return parsed.Host
	default:
		return net.JoinHostPort(parsed.Hostname(), port)
	}
}
