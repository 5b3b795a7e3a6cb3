minutes: 7
lights: [cdn, nginx]
title: { en: The origin sets the rules, ar: المصدر يضع القواعد }
text:
  en: |
    A cache cannot tell a logo from a bank statement. Only the origin knows what a response means, so it states the rules in the header `Cache-Control`, as a list of **directives**. A copy that is still within its lifetime is **fresh**. After that it is **stale**, and the cache must normally ask the origin again.

    | Directive | Meaning |
    | --- | --- |
    | `max-age=60` | The copy is fresh for 60 seconds. |
    | `s-maxage=60` | The same, but only for shared caches. |
    | `public` | A shared cache may store it, even if the request carried credentials. |
    | `private` | Only the browser may store it. |
    | `no-cache` | A cache may store it, but must check with the origin before each use. |
    | `no-store` | No cache may store it. |

    ::picture who-stores

    In the example, the location `/origin/` plays an application that greets a customer by name, and sends whichever rule the URL names. Customer A requests the page first, and customer B requests the same URL afterwards.

    ::example leak

    With `max-age=600` alone, customer B receives the page of customer A. The edge did exactly what it was told. With `private` or `no-store`, each customer gets the right page. Use `private` for personal pages, and `no-store` for data that should not even remain on the visitor's disk.
  ar: |
    لا يميّز الـ cache شعارًا من كشف حساب مصرفي. المصدر وحده يعرف معنى الرد، ولذلك يذكر القواعد في الترويسة `Cache-Control` على شكل **توجيهات** (directives). والنسخة التي لم تنتهِ مدتها **صالحة** (fresh)، ثم تصير **منتهية** (stale)، وعلى الـ cache عادة أن يسأل المصدر عنها من جديد.

    | التوجيه | معناه |
    | --- | --- |
    | `max-age=60` | النسخة صالحة مدة 60 ثانية. |
    | `s-maxage=60` | مثله، لكن للـ cache المشترك وحده. |
    | `public` | يجوز للـ cache المشترك حفظ الرد، ولو حمل الطلب بيانات دخول. |
    | `private` | لا يحفظه إلا المتصفح. |
    | `no-cache` | يجوز حفظه، بشرط سؤال المصدر قبل كل استخدام. |
    | `no-store` | لا يجوز لأي cache أن يحفظه. |

    ::picture who-stores

    في المثال يؤدي المسار `/origin/` دور تطبيق يحيّي الزبون باسمه، ويرسل القاعدة المذكورة في العنوان. يطلب الزبون A الصفحة أولًا، ثم يطلب الزبون B العنوان نفسه.

    ::example leak

    مع `max-age=600` وحده يتلقى الزبون B صفحة الزبون A، وخادم edge لم يفعل إلا ما طُلب منه. ومع `private` أو `no-store` يتلقى كل زبون صفحته. استخدم `private` للصفحات الشخصية، و`no-store` للبيانات التي لا ينبغي أن تبقى حتى على قرص الزائر.
mistake:
  en: Reading `no-cache` as "do not cache". It allows a copy. The directive that forbids one is `no-store`.
  ar: أن تفهم `no-cache` على أنه «لا تحفظ». فهو يسمح بحفظ نسخة، والذي يمنعها هو `no-store`.
slides:
  - picture: who-stores
    say:
      en: A cache cannot tell a logo from a bank statement. The origin tells it, in the header `Cache-Control`.
      ar: لا يميّز الـ cache الشعار من كشف الحساب. المصدر هو من يخبره، في الترويسة `Cache-Control`.
  - example: leak
    title: { en: 'Whose page does customer B get?', ar: صفحة من تصل إلى الزبون B؟ }
    say:
      en: With `max-age` alone, the edge shares a personal page. Use `private` or `no-store`.
      ar: مع `max-age` وحده يشارك خادم edge الصفحة الشخصية. استخدم `private` أو `no-store`.
notes:
  en: Let the class vote on what no-cache means before you show the table. After the example, ask whether fixing the header is enough. It is not, because the leaked copy stays at the edge until it is purged or expires.
  ar: دع المتدربين يصوّتون على معنى no-cache قبل عرض الجدول. وبعد المثال اسأل هل يكفي تصحيح الترويسة. لا يكفي، فالنسخة المسرَّبة تبقى في خادم edge حتى تُفرَّغ أو تنتهي مدتها.
pictures:
  who-stores:
    caption:
      en: The directive decides which caches may hold a copy.
      ar: التوجيه يحدد أي cache يجوز له حفظ نسخة.
    boxes:
      rows:
        - { a: max-age=600, b: private, c: no-store }
        - d: { say: { en: Edge and browser, ar: خادم edge والمتصفح }, tone: good }
          e: { say: { en: Browser only, ar: المتصفح وحده }, tone: warn }
          f: { say: { en: Nowhere, ar: لا أحد }, tone: muted }
      arrows: [{ from: a, to: d }, { from: b, to: e }, { from: c, to: f }]
examples:
  leak:
    nginx: |
      proxy_cache_path cache keys_zone=edge:1m;
      server {
        listen {{listen}};
        location /origin/ {
          add_header Cache-Control $arg_rule;
          return 200 "page of customer $cookie_name\n";
        }
        location / {
          proxy_pass http://{{listen}}/origin/;
          proxy_cache edge;
        }
      }
    then: |
      for rule in max-age=600 private,max-age=600 no-store; do
        url="http://{{listen}}/account?rule=$rule"
        curl -s -b name=A "$url" > /dev/null
        echo "$rule: B receives the $(curl -s -b name=B "$url")"
      done
    expect: ['^max-age=600: .*customer A', '^private.*customer B', '^no-store.*customer B']
