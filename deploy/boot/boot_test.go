// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode"

	"pgregory.net/rapid"

	"ferrite/internal/testkit/slow"
)

var full = Params{
	API: "https://192.0.2.1:6385", Token: "secret", Inspection: "https://192.0.2.1:6385/v1/continue_inspection", Request: "req-1",
	Debug: true, LLDP: true, Media: "FERRITE-1", Append: "nofb nomodeset vga=normal console=ttyS0,115200n8",
}

// TestScript: the lines in their order; the agent finds its API, and the card that it was booted by.
func TestScript(t *testing.T) {
	got, err := Script("http://b/k", "http://b/r", Params{API: "http://a", Append: "nofb"})
	want := "#!ipxe\n:go\nimgfree\nkernel http://b/k ipa-api-url=http://a nofb BOOTIF=${mac} initrd=ramdisk selinux=0 troubleshoot=0 text || goto again\n" +
		"initrd --name ramdisk http://b/r || goto again\nboot\n:again\nsleep 5\ngoto go\n"
	if err != nil || got != want {
		t.Errorf("%v\n%s", err, got)
	}
	if _, err := Script("http://b/k\nshell", "http://b/r", Params{}); err == nil {
		t.Error("a URL of two lines is taken")
	}
	if _, err := Script("http://b/k", "", Params{}); err == nil {
		t.Error("a script without a ramdisk is made")
	}
}

// TestGRUB: always of one size, with each parameter as it was given.
func TestGRUB(t *testing.T) {
	got, err := GRUB(full)
	if err != nil || len(got) != GRUBSize || !strings.HasPrefix(got, "linux /vmlinuz 'ipa-api-url=https://192.0.2.1:6385' 'ipa-agent-token=secret' ") ||
		!strings.Contains(got, "'boot_method=vmedia' 'ir_pub_id=FERRITE-1' 'nofb'") || !strings.Contains(got, "\ninitrd /initrd\nboot\n###") {
		t.Errorf("%v\n%s", err, strings.TrimRight(got, "#"))
	}
	if _, err := GRUB(Params{Append: strings.Repeat("x ", 2000)}); err == nil || !strings.Contains(err.Error(), "shorten kernel_append_params") {
		t.Errorf("too many parameters: %v", err)
	}
}

// TestBadParameters are refused by name, and a secret is not repeated.
func TestBadParameters(t *testing.T) {
	for want, p := range map[string]Params{
		"ipa-api-url has a blank":            {API: "http://a b"},
		"ipa-agent-token has a blank":        {Token: "secret x"},
		`parameter "ipa-agent-token"`:        {Token: "secret${x}"},
		"more than one line":                 {Append: "a\nshell"},
		`"||" would end the command`:         {Append: "a || shell"},
		`"#b" would end the command`:         {Append: "a #b"},
		`"a" has a single quote`:             {Append: `a='b c'`},
		`"a" has a double quote that is not`: {Append: `a="b c d=e`},
		`"pw" has a single quote`:            {Append: `pw="my secret's"`},
		`"a" would end the command`:          {Append: `a="b ; shell"`},
		`"x" has a single quote`:             {Append: "x=${password}"},
		`parameter "ipa-global-request-i`:    {Request: "\x1b[2J"},
	} {
		_, err := Script("http://b/k", "http://b/r", p)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%+v: %v, wanted %q", p, err, want)
		}
		if _, err2 := GRUB(p); err2 == nil {
			t.Errorf("GRUB takes %+v", p)
		}
	}
}

// TestNoParameterBecomesACommand, whatever it contains.
func TestNoParameterBecomesACommand(t *testing.T) {
	plain, err := Script("http://b/k", "http://b/r", Params{})
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.OneOf(rapid.String(), rapid.StringOfN(rapid.SampledFrom([]rune("a=;|&#${}'\"\\\n\r\t ")), 0, 20, -1))
		p := Params{API: text.Draw(t, "api"), Token: text.Draw(t, "token"), Append: text.Draw(t, "append")}
		got, err := Script("http://b/k", "http://b/r", p)
		if err != nil {
			return
		}
		if strings.Count(got, "\n") != strings.Count(plain, "\n") || strings.Count(got, "||") < 2 || strings.Count(got, " || ") != 2 || strings.Count(got, "${") != 1 {
			t.Fatalf("%+v gives\n%s", p, got)
		}
		grub, err := GRUB(p)
		if err != nil {
			return
		}
		line, _, _ := strings.Cut(grub, "\n")
		if strings.Count(line, "'")%2 != 0 || strings.ContainsFunc(grub, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) }) {
			t.Fatalf("%+v gives %s", p, line)
		}
	})
}

// TestDnsmasqTakesItsLines: the program itself reads them.
func TestDnsmasqTakesItsLines(t *testing.T) {
	slow.Test(t, "it needs dnsmasq")
	text, err := Dnsmasq("http://boot.example:6386/", "192.0.2.1", nil)
	if err != nil || !strings.Contains(text, "dhcp-boot=tag:ipxe,http://boot.example:6386/boot/ipxe\n") || !strings.Contains(text, "undionly.kpxe,,192.0.2.1\n") {
		t.Fatalf("%v\n%s", err, text)
	}
	file := filepath.Join(t.TempDir(), "dnsmasq.conf")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	path, err := exec.LookPath("dnsmasq")
	if err != nil {
		t.Fatalf("%v; install it: apt-get install dnsmasq-base", err)
	}
	if out, err := exec.CommandContext(t.Context(), path, "--test", "--conf-file="+file).CombinedOutput(); err != nil {
		t.Errorf("dnsmasq refuses the lines: %s", out)
	}
	for _, c := range [][2]string{{"https://b", "192.0.2.1"}, {"b:80", "192.0.2.1"}, {"http://b,c", "192.0.2.1"}, {"http://b", "tftp"}, {"http://b", "0.0.0.0"}, {"http://b\nport=1", "192.0.2.1"}} {
		if got, err := Dnsmasq(c[0], c[1], nil); err == nil {
			t.Errorf("%q is taken: %s", c, got)
		}
	}
}

// TestSignatures checks that a signature is valid for one subject, until it expires, under the current and the previous key.
func TestSignatures(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	today, yesterday, other := []byte("today"), []byte("yesterday"), []byte("other")
	keys := [][]byte{today, yesterday}
	for _, c := range []struct {
		what string
		sig  string
		good bool
	}{
		{"n1", Sign(today, "n1", now), true},
		{"n1", Sign(yesterday, "n1", now.Add(time.Hour)), true},
		{"n1", Sign(today, "n1", now.Add(-time.Second)), false},
		{"n2", Sign(today, "n1", now), false},
		{"n1", Sign(other, "n1", now), false},
		{"n1", strings.Replace(Sign(today, "n1", now), "18", "19", 1), false},
		{"n1", "", false},
		{"n1", "1800000000", false},
		{"n1", "x.y", false},
	} {
		if err := Check(keys, c.what, c.sig, now); (err == nil) != c.good {
			t.Errorf("%s for %s: %v, wanted good %v", c.sig, c.what, err, c.good)
		}
	}
}

// TestOpen: files of the folders that may be served, and nothing that a link or a path leads to elsewhere.
func TestOpen(t *testing.T) {
	dir := t.TempDir()
	served := filepath.Join(dir, "served")
	if err := os.MkdirAll(filepath.Join(served, "sub"), 0o755); err != nil {
		t.Fatal(err)
	}
	for _, f := range []string{"secret", "served/k", "served/sub/k"} {
		if err := os.WriteFile(filepath.Join(dir, f), []byte(f), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("../secret", filepath.Join(served, "link")); err != nil {
		t.Fatal(err)
	}
	for source, want := range map[string]string{
		"http://192.0.2.1/k":                   "sent there",
		"file://" + served + "/k":              "opened",
		"file://" + served + "/sub/k":          "opened",
		"file://" + served + "/link":           "escapes",
		"file://" + served + "/../secret":      "in none of the folders",
		"file://" + dir + "/secret":            "in none of the folders",
		"file://" + served + "/sub":            "is no file",
		"file://" + served + "/gone":           "no such file",
		"file://host" + served + "/k":          "wanted http://",
		"":                                     "wanted a URL",
		"7a3c0000-0000-4000-8000-000000000000": "wanted http://",
	} {
		f, err := Open(source, []string{"/nowhere", served})
		switch {
		case err != nil:
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v, wanted %q", source, err, want)
			}
		case f.URL != "":
			if want != "sent there" || f.URL != source {
				t.Errorf("%s: %s, wanted %q", source, f.URL, want)
			}
		default:
			_ = f.Content.Close()
			if want != "opened" || f.Modified.IsZero() {
				t.Errorf("%s is opened, wanted %q", source, want)
			}
		}
	}
}

func TestAQuotedParameterStaysOne(t *testing.T) {
	p := Params{Append: `a=1 sshkey="ssh-ed25519 AAAA ann@desk" b=2`}
	if got, err := Script("http://b/k", "http://b/r", p); err != nil || !strings.Contains(got, " "+p.Append+" ") {
		t.Errorf("iPXE: %v\n%s", err, got)
	}
	if got, err := GRUB(p); err != nil || !strings.Contains(got, ` 'a=1' 'sshkey=ssh-ed25519 AAAA ann@desk' 'b=2'`) {
		t.Errorf("GRUB: %v\n%s", err, strings.TrimRight(got, "#"))
	}
}
