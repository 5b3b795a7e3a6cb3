minutes: 8
lights: [visitor, cdn, nginx]
title: { en: Setting up Cloudflare, ar: إعداد Cloudflare }
text:
  en: |
    Cloudflare gets in front of your site through **DNS**, the service that turns a name into an address. For a **proxied** record, it gives visitors the address of its edges instead of yours.

    ::picture proxied

    1. Create an account, protect it with two-factor authentication, and add your domain, which Cloudflare calls a **zone**.
    2. Compare the imported DNS records with your current ones. Set the web records to Proxied, and leave mail on DNS only.
    3. Install a certificate on the origin, and choose the encryption mode **Full (strict)**. Cloudflare then encrypts the connection to the origin and verifies its certificate.
    4. At your registrar, turn off DNSSEC and enter Cloudflare's name servers. The change can take a day. Afterwards, enable DNSSEC again through Cloudflare.
    5. Add cache rules. By default, Cloudflare caches by file extension, and caches neither HTML nor JSON. Make your public pages eligible, bypass `/api/`, and set Browser Cache TTL to respect your headers.
    6. Turn on optimizations one at a time, such as HTTP/3 and Tiered Cache, which lets edges ask each other before the origin. Minify files in your build.
    7. Set up the WAF and watch the analytics, which are the next two pages.

    From now on, every request reaches nginx from an address of Cloudflare. The visitor's own address is in the header `CF-Connecting-IP`. In the example, `curl` plays the edge.

    ::example real-address

    nginx now uses the visitor's address in its logs and limits. In production, list Cloudflare's published address ranges in `set_real_ip_from`, and no others, because any client can send this header.
  ar: |
    تقف Cloudflare أمام موقعك عن طريق **DNS**، وهي الخدمة التي تحوّل الاسم إلى عنوان. فإذا كان السجل في وضع **Proxied** أعطت الزوار عنوان خوادمها بدل عنوانك.

    ::picture proxied

    1. أنشئ حسابًا واحمِه بالمصادقة الثنائية، ثم أضف نطاقك، وتسمّيه Cloudflare **zone**.
    2. قارن سجلات DNS المستوردة بسجلاتك الحالية. اجعل سجلات الويب في وضع Proxied، واترك البريد في وضع DNS only.
    3. ثبّت شهادة على المصدر، واختر وضع التشفير **Full (strict)**. عندئذ تشفّر Cloudflare اتصالها بالمصدر وتتحقق من شهادته.
    4. أوقف DNSSEC عند مسجّل النطاق، وأدخل خوادم الأسماء التي أعطتك إياها Cloudflare. قد يستغرق التغيير يومًا. وبعده فعّل DNSSEC من جديد عبر Cloudflare.
    5. أضف قواعد الـ cache. تحفظ Cloudflare الملفات افتراضيًا حسب امتدادها، ولا تحفظ HTML ولا JSON. اسمح بحفظ صفحاتك العامة، واستثنِ `/api/`، واضبط Browser Cache TTL ليحترم ترويساتك.
    6. فعّل التحسينات واحدًا واحدًا، مثل HTTP/3، ومثل Tiered Cache الذي يجعل خوادم edge يسأل بعضها بعضًا قبل المصدر. أما تصغير الملفات فنفّذه عند البناء.
    7. اضبط الـ WAF وراقب التحليلات، وهما موضوع الصفحتين التاليتين.

    من الآن يصل كل طلب إلى nginx من أحد عناوين Cloudflare، ويأتي عنوان الزائر نفسه في الترويسة `CF-Connecting-IP`. وفي المثال يؤدي `curl` دور خادم edge.

    ::example real-address

    صار nginx يستخدم عنوان الزائر في سجلاته وحدوده. وفي الإنتاج اذكر في `set_real_ip_from` نطاقات العناوين التي تنشرها Cloudflare دون غيرها، لأن أي عميل يستطيع إرسال هذه الترويسة.
mistake:
  en: Choosing the mode Flexible. The browser shows a padlock, but Cloudflare talks to the origin without encryption. If the origin redirects HTTP to HTTPS, visitors end up in a redirect loop.
  ar: اختيار الوضع Flexible. يعرض المتصفح رمز القفل، لكن Cloudflare تتصل بالمصدر دون تشفير. وإن كان المصدر يحوّل HTTP إلى HTTPS دار الزوار في حلقة تحويل لا تنتهي.
slides:
  - picture: proxied
    say:
      en: Cloudflare gets in front of your site through **DNS**. Choose the encryption mode **Full (strict)**, then add cache rules.
      ar: تقف Cloudflare أمام موقعك عن طريق **DNS**. اختر وضع التشفير **Full (strict)**، ثم أضف قواعد الـ cache.
  - example: real-address
    title: { en: Keep the visitor's address, ar: احتفظ بعنوان الزائر }
    say:
      en: It now arrives in `CF-Connecting-IP`. Trust that header only from Cloudflare's addresses, because any client can send it.
      ar: يصل الآن في `CF-Connecting-IP`. لا تثق بهذه الترويسة إلا من عناوين Cloudflare، فأي عميل يستطيع إرسالها.
notes:
  en: The lab has no Cloudflare account, so walk through the list, and check the menu names in Cloudflare's documentation before a real move. Ask what a rate limit per address does without the real address. It treats all visitors of one edge as a single client.
  ar: ليس في المختبر حساب Cloudflare، فاشرح الخطوات، وراجع أسماء القوائم في وثائقها قبل أي نقل حقيقي. اسأل ماذا يفعل حدّ الطلبات لكل عنوان إن غاب العنوان الحقيقي. يعامل كل زوار خادم edge واحد كأنهم عميل واحد.
pictures:
  proxied:
    caption:
      en: A proxied record sends visitors to an edge, which opens its own connection to the origin.
      ar: سجل Proxied يوجّه الزوار إلى خادم edge، وهو يفتح اتصالًا مستقلًا بالمصدر.
    sequence:
      actors: { v: { en: Visitor, ar: الزائر }, d: DNS, e: Cloudflare, o: { en: Origin, ar: المصدر } }
      steps:
        - { from: v, to: d, say: shop.example.com }
        - { from: d, to: v, say: { en: address of an edge, ar: عنوان خادم edge }, dashed: true }
        - { from: v, to: e, say: HTTPS }
        - { at: e, say: { en: WAF and cache, ar: الـ WAF والـ cache } }
        - { from: e, to: o, say: HTTPS + CF-Connecting-IP, tone: good }
examples:
  real-address:
    nginx: |
      server {
        listen {{listen}};
        set_real_ip_from 127.0.0.1;   # in production: each range of the CDN
        real_ip_header CF-Connecting-IP;
        location / {
          return 200 "connection from $realip_remote_addr, visitor $remote_addr\n";
        }
      }
    then: |
      curl -s -H 'CF-Connecting-IP: 203.0.113.7' http://{{listen}}/
    expect: ['connection from 127.0.0.1, visitor 203.0.113.7']
