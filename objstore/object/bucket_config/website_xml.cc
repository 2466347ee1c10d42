// Parses and writes S3's WebsiteConfiguration XML.
#include <utility>

#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "objstore/object/bucket_config/error_variants.h"
#include "objstore/object/bucket_config/website.h"

namespace strata::bucket_config {
namespace {

using codec::XmlElement;

constexpr size_t kWebsiteElementsMax = 2000;

Status check_protocol(const std::optional<std::string>& protocol) {
  if (!protocol || *protocol == "http" || *protocol == "https") return {};
  return invalid_request(
      "Invalid protocol, protocol can be http or https. If not defined the protocol will be "
      "selected automatically.");
}

// Text for a Location header must not be able to end the line or inject another header.
Status check_printable(const std::optional<std::string>& text, size_t bytes_max) {
  if (!text) return {};
  if (text->size() > bytes_max) return malformed();
  for (const char c : *text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || byte == 0x7f) return malformed();
  }
  return {};
}

Result<RedirectAll> parse_redirect_all(const XmlElement& element) {
  std::optional<std::string> host;
  RedirectAll all;
  TRY(read_children(element, {{"HostName", host}, {"Protocol", all.protocol}}));
  if (!host || host->empty()) return malformed();
  TRY(check_protocol(all.protocol));
  TRY(check_printable(host, kWebsiteHostBytesMax));
  all.host = std::move(*host);
  return all;
}

// The text of the one child that such an element has.
Result<std::string> parse_only(const XmlElement& element, std::string_view name) {
  if (element.children.size() != 1 || element.children.front().name != name) return malformed();
  return leaf_text(element.children.front());
}

Result<std::string> parse_index(const XmlElement& element) {
  TRY_ASSIGN(std::string suffix, parse_only(element, "Suffix"));
  if (suffix.empty() || suffix.size() > kWebsiteKeyBytesMax ||
      suffix.find('/') != std::string::npos) {
    return invalid_argument("The IndexDocument Suffix is not well formed: " +
                            suffix.substr(0, kWebsiteKeyBytesMax))
        .with(error_value::kVariant, variant::kBadIndexSuffix)
        .with(error_value::kArgument, "IndexDocument")
        .with(error_value::kValue, suffix.substr(0, kWebsiteKeyBytesMax));
  }
  return suffix;
}

Result<RoutingCondition> parse_routing_condition(const XmlElement& element) {
  RoutingCondition condition;
  std::optional<std::string> code;
  TRY(read_children(
      element, {{"KeyPrefixEquals", condition.key_prefix}, {"HttpErrorCodeReturnedEquals", code}}));
  if (code) {
    const std::optional<uint64_t> number = parse_u64(trim(*code));
    if (!number || *number < 400 || *number > 599) {
      return invalid_request("The provided HTTP error code (" + *code +
                             ") is not valid. Valid codes are 4XX or 5XX.");
    }
    condition.error_code = static_cast<int>(*number);
  }
  if (!condition.key_prefix && !condition.error_code) {
    return invalid_request(
        "Condition cannot be empty. To redirect all requests without a condition, the condition "
        "element shouldn't be present.");
  }
  if (condition.key_prefix && condition.key_prefix->size() > kWebsiteKeyBytesMax) {
    return malformed();
  }
  return condition;
}

Result<RoutingRedirect> parse_redirect(const XmlElement& element) {
  RoutingRedirect redirect;
  std::optional<std::string> code;
  TRY(read_children(element, {{"HostName", redirect.host},
                              {"Protocol", redirect.protocol},
                              {"ReplaceKeyWith", redirect.replace_key},
                              {"ReplaceKeyPrefixWith", redirect.replace_key_prefix},
                              {"HttpRedirectCode", code}}));
  if (element.children.empty()) return malformed();
  TRY(check_protocol(redirect.protocol));
  if (redirect.replace_key && redirect.replace_key_prefix) {
    return invalid_request("You can only define ReplaceKeyPrefix or ReplaceKey but not both.");
  }
  if (code) {
    const std::optional<uint64_t> number = parse_u64(trim(*code));
    if (!number || *number <= 300 || *number > 399) {
      return invalid_request("The provided HTTP redirect code (" + *code +
                             ") is not valid. Valid codes are 3XX except 300.");
    }
    redirect.code = static_cast<int>(*number);
  }
  TRY(check_printable(redirect.host, kWebsiteHostBytesMax));
  TRY(check_printable(redirect.replace_key, kWebsiteKeyBytesMax));
  TRY(check_printable(redirect.replace_key_prefix, kWebsiteKeyBytesMax));
  return redirect;
}

Result<RoutingRule> parse_routing_rule(const XmlElement& element) {
  RoutingRule rule;
  std::optional<RoutingRedirect> redirect;
  TRY(read_children(element, {{"Condition", rule.condition, parse_routing_condition},
                              {"Redirect", redirect, parse_redirect}}));
  if (!redirect) return malformed();
  rule.redirect = std::move(*redirect);
  return rule;
}

Result<std::vector<RoutingRule>> parse_rules(const XmlElement& element) {
  std::vector<RoutingRule> rules;
  for (const XmlElement& child : element.children) {
    if (child.name != "RoutingRule") return malformed();
    if (rules.size() == kRoutingRulesMax) {
      return invalid_request(
          "The number of routing rules must not exceed the allowed limit of 50 rules.");
    }
    TRY_ASSIGN(RoutingRule rule, parse_routing_rule(child));
    rules.push_back(std::move(rule));
  }
  if (rules.empty()) return malformed();
  return rules;
}

Result<std::string> parse_error_key(const XmlElement& element) {
  TRY_ASSIGN(std::string key, parse_only(element, "Key"));
  if (key.empty() || key.size() > kWebsiteKeyBytesMax) return malformed();
  return key;
}

void write_rule(codec::XmlWriter& xml, const RoutingRule& rule) {
  const auto optional = [&xml](std::string_view name, const std::optional<std::string>& value) {
    if (value) xml.element(name, *value);
  };
  xml.open("RoutingRule");
  if (rule.condition) {
    xml.open("Condition");
    optional("KeyPrefixEquals", rule.condition->key_prefix);
    if (rule.condition->error_code) {
      xml.element("HttpErrorCodeReturnedEquals",
                  static_cast<uint64_t>(*rule.condition->error_code));
    }
    xml.close();
  }
  xml.open("Redirect");
  optional("Protocol", rule.redirect.protocol);
  optional("HostName", rule.redirect.host);
  optional("ReplaceKeyPrefixWith", rule.redirect.replace_key_prefix);
  optional("ReplaceKeyWith", rule.redirect.replace_key);
  if (rule.redirect.code) {
    xml.element("HttpRedirectCode", static_cast<uint64_t>(*rule.redirect.code));
  }
  xml.close().close();
}

}  // namespace

Result<WebsiteConfiguration> parse_website(std::string_view xml) {
  TRY_ASSIGN(const XmlElement root,
             parse_root(xml, "WebsiteConfiguration", kWebsiteXmlBytesMax, kWebsiteElementsMax));
  WebsiteConfiguration website;
  std::optional<std::string> suffix;
  std::optional<std::vector<RoutingRule>> rules;
  TRY(read_children(root, {{"RedirectAllRequestsTo", website.redirect_all, parse_redirect_all},
                           {"IndexDocument", suffix, parse_index},
                           {"ErrorDocument", website.error_key, parse_error_key},
                           {"RoutingRules", rules, parse_rules}}));
  if (website.redirect_all && (suffix || website.error_key || rules)) {
    return invalid_argument(
               "RedirectAllRequestsTo cannot be provided in conjunction with other Routing Rules.")
        .with(error_value::kArgument, "RedirectAllRequestsTo")
        .with(error_value::kValue, "not null");
  }
  if (!website.redirect_all && !suffix) {
    return invalid_argument(
               "A value for IndexDocument Suffix must be provided if RedirectAllRequestsTo is "
               "empty")
        .with(error_value::kArgument, "IndexDocument")
        .with(error_value::kValue, "null");
  }
  if (suffix) website.index_suffix = std::move(*suffix);
  if (rules) website.routing_rules = std::move(*rules);
  return website;
}

std::string render_website(const WebsiteConfiguration& website) {
  codec::XmlWriter xml("WebsiteConfiguration", kXmlNamespace);
  if (website.redirect_all) {
    xml.open("RedirectAllRequestsTo").element("HostName", website.redirect_all->host);
    if (website.redirect_all->protocol) {
      xml.element("Protocol", *website.redirect_all->protocol);
    }
    return xml.finish();
  }
  xml.open("IndexDocument").element("Suffix", website.index_suffix).close();
  if (website.error_key) xml.open("ErrorDocument").element("Key", *website.error_key).close();
  if (!website.routing_rules.empty()) {
    xml.open("RoutingRules");
    for (const RoutingRule& rule : website.routing_rules) write_rule(xml, rule);
  }
  return xml.finish();
}

}  // namespace strata::bucket_config
