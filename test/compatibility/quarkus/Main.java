// Uses a new server through the Quarkus client, and prints one line for each result.
import io.quarkus.vault.client.VaultClient;
import io.quarkus.vault.client.api.secrets.pki.*;
import io.quarkus.vault.client.api.secrets.transit.*;
import io.quarkus.vault.client.http.jdk.JDKVaultHttpClient;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

public class Main {
  // With its defaults, this client offers HTTP/2 in every request and reuses its connection.
  static final JDKVaultHttpClient HTTP = new JDKVaultHttpClient(HttpClient.newHttpClient());

  public static void main(String[] words) throws Exception {
    var root = builder().clientToken(System.getenv("VAULT_TOKEN")).build();
    secrets(root);
    login(root);
    transit(root);
    pki(root);
    System.exit(0);
  }

  static VaultClient.Builder builder() {
    return VaultClient.builder().baseUrl(System.getenv("VAULT_ADDR")).executor(HTTP).requestTimeout(Duration.ofSeconds(30));
  }

  static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  static void secrets(VaultClient root) throws Exception {
    var kv = root.secrets().kv2("secret");
    await(kv.updateSecret("shop/db", null, Map.of("password", "first")));
    System.out.println("list after a write: " + await(kv.listSecrets("shop")));
    await(kv.patchSecret("shop/db", null, Map.of("password", "second")));
    System.out.println("read: " + await(kv.readSecret("shop/db")).getData());
    System.out.println("list after a read: " + await(kv.listSecrets("shop")));
  }

  static void login(VaultClient root) throws Exception {
    var roles = root.auth().appRole();
    System.out.println("roles: " + await(roles.listRoles()));
    var secretId = await(roles.generateSecretId("app", null)).getSecretId();
    var app = builder().appRole(await(roles.readRoleId("app")), secretId).build();
    System.out.println("read after a login: " + await(app.secrets().kv2("secret").readSecret("shop/db", 1)).getData());
  }

  static void transit(VaultClient root) throws Exception {
    var transit = root.secrets().transit("transit");
    await(transit.createKey("data", null));
    var encrypted = await(transit.encrypt("data", new VaultSecretsTransitEncryptParams().setPlaintext("card".getBytes())));
    var decrypted = await(transit.decrypt("data", new VaultSecretsTransitDecryptParams().setCiphertext(encrypted.getCiphertext())));
    System.out.println("decrypted: " + new String(decrypted));
    System.out.println("keys: " + await(transit.listKeys()));
  }

  static void pki(VaultClient root) throws Exception {
    var pki = root.secrets().pki("pki");
    var ca = await(pki.generateRoot(VaultSecretsPKIManageType.INTERNAL,
        new VaultSecretsPKIGenerateRootParams().setCommonName("Root").setKeyType(VaultSecretsPKIKeyType.EC)));
    await(pki.updateRole("web", new VaultSecretsPKIUpdateRoleParams().setAllowAnyName(true).setKeyType(VaultSecretsPKIKeyType.EC)));
    var leaf = await(pki.issue("web", new VaultSecretsPKIIssueParams().setCommonName("a.example.org").setTtl(Duration.ofHours(1))));
    await(pki.revoke(new VaultSecretsPKIRevokeParams().setSerialNumber(leaf.getSerialNumber())));
    System.out.println("revoked certificates: " + await(pki.listRevoked()).size());
    for (var crl : List.of(await(pki.readIssuerCrl()), await(pki.readIssuerDeltaCrl())))
      System.out.println(crl.lines().findFirst().orElse(""));
    System.out.println("existing issuers: " + await(pki.importIssuerCertificate(ca.getCertificate())).getExistingIssuers().size());
    System.out.println("usage of a revoked issuer: " + await(pki.revokeIssuer(ca.getIssuerId())).getUsage());
  }
}
