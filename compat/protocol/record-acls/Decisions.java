import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Asks Apache Kafka's authorizer. Reads one line for each question, separated by tabs: whether resources without ACLs are open, user, host,
 * operation, resource type, name (empty: any), then seven fields for each ACL. Prints ALLOWED or DENIED for each.
 */
public final class Decisions {
    private record Client(KafkaPrincipal principal, InetAddress clientAddress) implements AuthorizableRequestContext {
        @Override public String listenerName() { return "PLAINTEXT"; }
        @Override public SecurityProtocol securityProtocol() { return SecurityProtocol.PLAINTEXT; }
        @Override public int requestType() { return 0; }
        @Override public int requestVersion() { return 0; }
        @Override public String clientId() { return ""; }
        @Override public int correlationId() { return 0; }
    }

    public static void main(String[] args) throws Exception {
        var lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] fields = line.split("\t", -1);
            var authorizer = new StandardAuthorizer();
            authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
            authorizer.configure(Map.of("super.users", "User:root", "allow.everyone.if.no.acl.found", fields[0]));
            for (int at = 6; at < fields.length; at += 7) {
                authorizer.addAcl(Uuid.randomUuid(), new StandardAcl(
                    ResourceType.fromCode(Byte.parseByte(fields[at])), fields[at + 1],
                    PatternType.fromCode(Byte.parseByte(fields[at + 2])), fields[at + 3], fields[at + 4],
                    AclOperation.fromCode(Byte.parseByte(fields[at + 5])),
                    AclPermissionType.fromCode(Byte.parseByte(fields[at + 6]))));
            }
            authorizer.completeInitialLoad();
            var client = new Client(new KafkaPrincipal("User", fields[1]), InetAddress.getByName(fields[2]));
            var operation = AclOperation.fromCode(Byte.parseByte(fields[3]));
            var type = ResourceType.fromCode(Byte.parseByte(fields[4]));
            List<Action> actions = new ArrayList<>();
            actions.add(new Action(operation, new ResourcePattern(type, fields[5], PatternType.LITERAL), 1, false, false));
            System.out.println(fields[5].isEmpty()
                ? authorizer.authorizeByResourceType(client, operation, type)
                : authorizer.authorize(client, actions).get(0));
        }
    }
}
