// Command logins logs in with each line of standard input (see compat/protocol/logins.ts), writes a record and reads it back. The
// argument names the client: franz-go, sarama or kafka-go.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl"
	plainlogin "github.com/segmentio/kafka-go/sasl/plain"
	scramlogin "github.com/segmentio/kafka-go/sasl/scram"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	xdg "github.com/xdg-go/scram"
)

const (
	topic   = "logins"
	timeout = 15 * time.Second
)

type login struct {
	name, bootstrap, mechanism, user, password string
	tls                                        *tls.Config
}

func main() {
	clients := map[string]func(context.Context, login) (string, error){
		"franz-go": franz, "sarama": saramaClient, "kafka-go": kafkaGo,
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		fields := strings.Split(lines.Text(), "\t")
		each := login{name: fields[0], bootstrap: fields[1], mechanism: fields[3], user: fields[4], password: fields[5]}
		if strings.HasSuffix(fields[2], "SSL") {
			each.tls = encryption(fields[6], fields[7])
		}
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		value, err := clients[os.Args[1]](ctx, each)
		cancel()
		outcome := "ok"
		if err != nil {
			outcome = strings.ReplaceAll(err.Error(), "\n", " ")
		} else if value != each.name {
			outcome = "read " + value
		}
		fmt.Printf("%s\t%s\n", each.name, outcome)
	}
}

func encryption(ca, own string) *tls.Config {
	pem, err := os.ReadFile(ca)
	must(err)
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(pem)
	config := &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12}
	if own != "" {
		certificate, err := tls.LoadX509KeyPair(own, own)
		must(err)
		config.Certificates = []tls.Certificate{certificate}
	}
	return config
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func franz(ctx context.Context, login login) (string, error) {
	options := []kgo.Opt{kgo.SeedBrokers(login.bootstrap), kgo.RecordPartitioner(kgo.ManualPartitioner())}
	if login.tls != nil {
		options = append(options, kgo.DialTLSConfig(login.tls))
	}
	credentials := scram.Auth{User: login.user, Pass: login.password}
	switch login.mechanism {
	case "PLAIN":
		options = append(options, kgo.SASL(plain.Auth{User: login.user, Pass: login.password}.AsMechanism()))
	case "SCRAM-SHA-256":
		options = append(options, kgo.SASL(credentials.AsSha256Mechanism()))
	case "SCRAM-SHA-512":
		options = append(options, kgo.SASL(credentials.AsSha512Mechanism()))
	}
	producer, err := kgo.NewClient(options...)
	must(err)
	defer producer.Close()
	sent, err := producer.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(login.name)}).First()
	if err != nil {
		return "", err
	}
	place := map[string]map[int32]kgo.Offset{topic: {0: kgo.NewOffset().At(sent.Offset)}}
	consumer, err := kgo.NewClient(append(options, kgo.ConsumePartitions(place))...)
	must(err)
	defer consumer.Close()
	fetches := consumer.PollFetches(ctx)
	if records := fetches.Records(); len(records) > 0 {
		return string(records[0].Value), nil
	}
	return "", errors.Join(fetches.Err(), errors.New("no record"))
}

// conversation is what sarama expects of a library for SCRAM.
type conversation struct {
	hash xdg.HashGeneratorFcn
	*xdg.ClientConversation
}

func (c *conversation) Begin(user, password, authorization string) error {
	client, err := c.hash.NewClient(user, password, authorization)
	if err == nil {
		c.ClientConversation = client.NewConversation()
	}
	return err
}

func saramaClient(_ context.Context, login login) (string, error) {
	config := sarama.NewConfig()
	config.Version = sarama.V2_8_0_0
	config.Producer.Return.Successes = true
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Metadata.Retry.Max = 1
	config.Net.TLS.Enable = login.tls != nil
	config.Net.TLS.Config = login.tls
	if login.mechanism != "" {
		config.Net.SASL.Enable = true
		config.Net.SASL.Mechanism = sarama.SASLMechanism(login.mechanism)
		config.Net.SASL.User, config.Net.SASL.Password = login.user, login.password
		hash := xdg.SHA256
		if login.mechanism == "SCRAM-SHA-512" {
			hash = xdg.SHA512
		}
		config.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &conversation{hash: hash} }
	}
	client, err := sarama.NewClient([]string{login.bootstrap}, config)
	if err != nil {
		return "", err
	}
	defer client.Close()
	producer, err := sarama.NewSyncProducerFromClient(client)
	if err != nil {
		return "", err
	}
	_, offset, err := producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(login.name)})
	if err != nil {
		return "", err
	}
	consumer, err := sarama.NewConsumerFromClient(client)
	if err != nil {
		return "", err
	}
	partition, err := consumer.ConsumePartition(topic, 0, offset)
	if err != nil {
		return "", err
	}
	defer partition.Close()
	select {
	case message := <-partition.Messages():
		return string(message.Value), nil
	case <-time.After(timeout):
		return "", errors.New("no record")
	}
}

func kafkaGo(ctx context.Context, login login) (string, error) {
	var mechanism sasl.Mechanism
	switch login.mechanism {
	case "PLAIN":
		mechanism = plainlogin.Mechanism{Username: login.user, Password: login.password}
	case "SCRAM-SHA-256", "SCRAM-SHA-512":
		algorithm := scramlogin.SHA256
		if login.mechanism == "SCRAM-SHA-512" {
			algorithm = scramlogin.SHA512
		}
		made, err := scramlogin.Mechanism(algorithm, login.user, login.password)
		if err != nil {
			return "", err
		}
		mechanism = made
	}
	dialer := &kafka.Dialer{Timeout: timeout, SASLMechanism: mechanism, TLS: login.tls}
	connection, err := dialer.DialLeader(ctx, "tcp", login.bootstrap, topic, 0)
	if err != nil {
		return "", err
	}
	defer connection.Close()
	must(connection.SetDeadline(time.Now().Add(timeout)))
	_, _, offset, _, err := connection.WriteCompressedMessagesAt(nil, kafka.Message{Value: []byte(login.name)})
	if err != nil {
		return "", err
	}
	if _, err := connection.Seek(offset, kafka.SeekAbsolute); err != nil {
		return "", err
	}
	message, err := connection.ReadMessage(1 << 20)
	return string(message.Value), err
}
