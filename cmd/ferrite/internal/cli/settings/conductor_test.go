// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/clusterkey"
	"ferrite/cluster/conductor"
	"ferrite/internal/config"
	"ferrite/internal/testkit/slow"
)

func TestErasePrioritiesApplyOnlyWhenGiven(t *testing.T) {
	c, err := configOf(t, "--deploy-erase-devices-priority=0", "--clean-step-priority-override=deploy.erase_devices:5")
	require.NoError(t, err)
	require.Equal(t, []string{"deploy.erase_devices:0", "deploy.erase_devices:5"}, c.Policy.CleanPriorities)
}

func TestRedfishLimitsCountAsGivenAlsoAtTheirDefaults(t *testing.T) {
	c, err := configOf(t, "--redfish-connect-rate=500")
	require.NoError(t, err)
	require.True(t, c.Redfish.ConnectRateGiven)
	require.False(t, c.Redfish.KeptConnectionsGiven)

	c, err = configOf(t, "--redfish-kept-connections=5000")
	require.NoError(t, err)
	require.False(t, c.Redfish.ConnectRateGiven)
	require.True(t, c.Redfish.KeptConnectionsGiven)
}

const version = "0.0.1"

// configOf converts flags to a conductor.Config.
func configOf(t *testing.T, args ...string) (conductor.Config, error) {
	t.Helper()
	c := &cobra.Command{Use: "x"}
	Bind(c)
	if err := c.ParseFlags(args); err != nil {
		t.Fatal(err)
	}
	s, err := config.Load(c.Flags(), nil, config.File{})
	if err != nil {
		return conductor.Config{}, err
	}
	cfg, err := Conductor(s, version)
	cfg.Logger, cfg.IPMI.Logger = nil, nil
	return cfg, err
}

// other is a value of an option that is not its default, by key where one cannot be made up.
func other(o config.Option) string {
	if strings.HasSuffix(o.Key, ".auth_url") || strings.HasSuffix(o.Key, ".endpoint_override") {
		return "http://127.0.0.1:1"
	}
	special := map[string]string{
		"inspector.physical_network_cidr_map": "10.0.0.0/8:a", "inspector.pci_device_alias": `{"vendor_id":"1","product_id":"2","name":"a"}`,
		"inspector.hooks": "memory", "autodetect_deploy_interfaces": "direct",
		"auth_strategy": "http_basic", "enabled_hardware_types": "ipmi", "ipmi.cipher_suite_versions": "3,17", "ipmi.quirks": "acme:padding",
		"pprof_listen": "127.0.0.1:6060", "api_listen": "127.0.0.1:1", "nats_url": "nats://127.0.0.1:1",
		"gossip_listen": "127.0.0.1:7946", "raft_listen": "127.0.0.1:1", "remote_listen": "127.0.0.1:1", "nats_routes_listen": "127.0.0.1:1",
		"console_log_max": "1GB", "ui_place": "extra.a,extra.b,extra.c", "console_access": "reader:read",
		"grub_config_path": "EFI/centos/grub.cfg", "agent.tls_minimum_version": "1.3", "agent.tls_ciphers": "ECDHE",
		"api.tls_minimum_version": "1.3", "api.tls_ciphers": "ECDHE", "webserver_tls_minimum_version": "1.3", "webserver_tls_ciphers": "ECDHE",

		"redfish.ssh_shells_file": "testdata/shells.yaml",

		"redfish.verify_ca": ".", "redfish.tls_minimum_version": "1.3", "redfish.tls_ciphers": "ECDHE",
		"advertise_address": "127.0.0.1", "join": "127.0.0.2:7946", "clean_step_priority_override": "deploy.erase_devices:0",
		"automated_cleaning_runbook_by_resource_class": "gpu:CUSTOM_A",
		"api.disallow_clean_steps":                     "firmware.update", "api.disallow_deploy_steps": "firmware.update", "api.disallow_service_steps": "firmware.update",
		"repeatable_agent_steps": "deploy.burnin_cpu", "harmless_agent_steps": "deploy.example_sleep", "erasure_retention": "77h",
	}
	switch {
	case special[o.Key] != "":
		return special[o.Key]
	case o.Key == "pxe.ipxe_bootfile_name_by_arch":
		return "aarch64:other.efi"
	case strings.HasSuffix(o.Key, "_by_arch"):
		return "aarch64:http://127.0.0.1:1/file"
	case strings.HasPrefix(o.Key, "enabled_"):
		return conductor.Skills().Types.Interfaces(strings.TrimSuffix(strings.TrimPrefix(o.Key, "enabled_"), "_interfaces"))[0]
	case strings.HasPrefix(o.Key, "default_") && strings.HasSuffix(o.Key, "_interface"):
		return conductor.Defaults().Policy.Enabled[strings.TrimSuffix(strings.TrimPrefix(o.Key, "default_"), "_interface")][0]
	}
	switch o.Kind {
	case config.Duration:
		return "77s"
	case config.Int:
		return "77"
	case config.Bool:
		if o.Default == "true" {
			return "false"
		}
		return "true"
	case config.Enum:
		for _, a := range o.Allowed {
			if a != o.Default {
				return a
			}
		}
	default:
	}
	return "77"
}

// elsewhereUsed are the options that no field of conductor.Config stands for.
var elsewhereUsed = map[string]string{
	"tls_ca_key": "TestClusterInit of package test", "tls_cert_lifetime": "the same", "api_tls_auto": "the same",
	"allow_join": "TestJoinByToken of package test", "join_token": "the same",
	"accept_ironic_options": "TestAnOldFolderNeedsOneConfirmation",
	"accept_config_files":   "the script config_files of package main",
	"insecure":              "judged by package config", "log_level": "logSettings", "log_format": "logSettings",
	"tls_ca": "TestConductorsSpeakTLS of package test", "tls_cert": "the same", "tls_key": "the same",
	"api_tls_cert": "TestFilesAreRead", "api_tls_key": "TestFilesAreRead", "cluster_key_file": "TestFilesAreRead",
	"boot_tls_listen": "TestBootServerSpeaksTLS of package test", "boot_tls_url": "the same", "boot_tls_clients": "the same",
	"boot_tls_cert": "the same", "boot_tls_key": "the same", "agent.api_ca_file": "the same",

	"oslo_policy.policy_file": "TestPolicyFilesBesideIronicsFile", "oslo_policy.policy_dirs": "the same",
	"oslo_policy.enforce_new_defaults": "the same", "oslo_policy.enforce_scope": "the same",
}

// needs are the flags that an option makes no sense without.
var needs = map[string][]string{
	"image_download_source": {"--boot-listen=127.0.0.1:0"},
	"tftp_listen":           {"--boot-listen=127.0.0.1:0"},
	"proxy_dhcp_interfaces": {"--boot-listen=127.0.0.1:0", "--tftp-listen=127.0.0.1:69"},

	"redfish.firmware_source": {"--boot-listen=127.0.0.1:0"},
	"nfs.base_url":            {"--nfs-share-path=/mnt"},
	"cifs.base_url":           {"--cifs-share-path=/mnt"},

	"raft_listen":        {"--gossip-listen=127.0.0.1:7946"},
	"remote_listen":      {"--gossip-listen=127.0.0.1:7946"},
	"nats_routes_listen": {"--gossip-listen=127.0.0.1:7946"},
	"advertise_address":  {"--gossip-listen=127.0.0.1:7946"},
	"gossip_profile":     {"--gossip-listen=127.0.0.1:7946"},
	"join":               {"--gossip-listen=127.0.0.1:7946", "--cluster-key-file=KEY"},
	"bootstrap_expect":   {"--gossip-listen=127.0.0.1:7946", "--join=127.0.0.2:7946", "--cluster-key-file=KEY"},
	"auth_strategy":      {"--htpasswd-file=x"},
	"oidc.issuer":        {"--auth-strategy=http_basic", "--htpasswd-file=x", "--oidc-roles-file=x", "--oidc-client-id=x"},
	"nats_listen":        {"--nats-htpasswd-file=x"},
	"nats_jetstream":     {"--nats-url=nats://127.0.0.1:1"},
}

func init() {
	for _, flow := range []string{"deploy", "rescue"} {
		both := []string{"--" + flow + "-kernel-by-arch=aarch64:http://127.0.0.1:1/k", "--" + flow + "-ramdisk-by-arch=aarch64:http://127.0.0.1:1/r"}
		needs[flow+"_kernel_by_arch"], needs[flow+"_ramdisk_by_arch"] = both, both
	}
	for _, s := range config.Services {
		needs[s+".auth_url"] = []string{"--" + s + "-username=u", "--" + s + "-password=p", "--" + s + "-project-name=s"}
		needs[s+".endpoint_override"] = []string{"--" + s + "-auth-type=none"}
	}
}

func TestEverySettingWithoutANoteReachesTheConductor(t *testing.T) {
	slow.Costly(t)
	normal, err := configOf(t)
	if err != nil {
		t.Fatal(err)
	}
	key := filepath.Join(t.TempDir(), "cluster.key")
	if err := os.WriteFile(key, []byte(clusterkey.New()), 0o600); err != nil {
		t.Fatal(err)
	}
	reached := 0
	for _, o := range config.Options {
		if o.Note != "" || elsewhereUsed[o.Key] != "" {
			continue
		}
		args := []string{"--" + o.Flag() + "=" + other(o)}
		base := normal
		if more := slices.Clone(needs[o.Key]); more != nil {
			for i := range more {
				more[i] = strings.Replace(more[i], "=KEY", "="+key, 1)
			}
			args = slices.Concat(more, args) // the option's own flag wins
			if base, err = configOf(t, more...); err != nil {
				t.Fatal(err)
			}
		}
		got, err := configOf(t, args...)
		if err != nil {
			t.Errorf("%s: %v", o.Key, err)
			continue
		}
		if reflect.DeepEqual(got, base) {
			t.Errorf("%s=%s changes nothing: map it in conductor.go, or give it a note", o.Key, other(o))
		}
		reached++
	}
	if reached < 60 {
		t.Errorf("only %d settings were tried", reached)
	}
}

func TestDefaultsOfSettingsAreThoseOfTheConductor(t *testing.T) {
	got, err := configOf(t)
	if err != nil {
		t.Fatal(err)
	}
	want := conductor.Defaults()
	want.Logger, want.IPMI.Logger = nil, nil
	want.Version, want.Policy.Defaults = version, map[string]string{}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("settings say\n%+v\nconductor.Defaults says\n%+v", got, want)
	}
}

func TestFilesAreRead(t *testing.T) {
	dir := t.TempDir()
	cert, key, ck := filepath.Join(dir, "c.pem"), filepath.Join(dir, "k.pem"), filepath.Join(dir, "cluster.key")
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), DNSNames: []string{"ironic.example"}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	if err != nil {
		t.Fatal(err)
	}
	pk, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	for file, b := range map[string][]byte{
		cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		key:  pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pk}),
		ck:   []byte(clusterkey.New() + "\n"),
	} {
		if err := os.WriteFile(file, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got, err := configOf(t, "--api-tls-cert", cert, "--api-tls-key", key, "--cluster-key-file", ck)
	if err != nil {
		t.Fatal(err)
	}
	if got.APITLS == nil || got.APITLS.GetCertificate == nil || len(got.Key) != clusterkey.Size {
		t.Errorf("TLS %v, key of %d bytes", got.APITLS, len(got.Key))
	}
}

func TestASocketReplacesOnlyTheDefaultPort(t *testing.T) {
	c, err := configOf(t, "--api-unix-socket=api")
	require.NoError(t, err)
	require.Empty(t, c.APIListen, "the port would lead around the proxy's login")

	c, err = configOf(t, "--api-unix-socket=api", "--api-listen=127.0.0.1:1")
	require.NoError(t, err)
	require.Equal(t, "127.0.0.1:1", c.APIListen)
}
