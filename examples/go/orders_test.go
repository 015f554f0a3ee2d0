// Needs chronik-server on the PATH.
package example

import (
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func startChronik(t *testing.T, flags ...string) (server struct{ BootstrapServers, URL string }) {
	command := exec.Command("chronik-server", append([]string{"test"}, flags...)...)
	command.Stderr = os.Stderr
	stdin, _ := command.StdinPipe() // the server ends when this closes
	stdout, _ := command.StdoutPipe()
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { stdin.Close(); command.Wait() })
	if err := json.NewDecoder(stdout).Decode(&server); err != nil {
		t.Fatal(err)
	}
	return server
}

func TestLostResponse(t *testing.T) {
	server := startChronik(t, "--topics", "orders")
	rule := `{"api":"Produce","topic":"orders","action":"lose-response","times":1}`
	response, err := http.Post(server.URL+"/test/faults", "application/json", strings.NewReader(rule))
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatal(response, err)
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(server.BootstrapServers), kgo.DisableIdempotentWrite())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	record, err := client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Value: []byte("order 1")}).First()
	if err != nil || record.Offset != 1 {
		t.Fatalf("the second copy should have offset 1, but has %d: %v", record.Offset, err)
	}
}
