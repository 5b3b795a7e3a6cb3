minutes: 8
lights: [visitor, cdn, nginx]
title: { en: The web application firewall, ar: جدار حماية تطبيقات الويب }
text:
  en: |
    Every request already passes through the edge, so that is the cheapest place to reject unwanted ones. A **web application firewall (WAF)** inspects each HTTP request and allows it, blocks it, or makes the browser pass a **challenge**. Cloudflare applies three kinds of rule, in this order:

    - **Custom rules** are your own conditions, such as "the admin pages are only for the office".
    - **Rate limiting rules** count the requests of each client, and protect expensive or sensitive paths such as search and login.
    - **Managed rules** are maintained by Cloudflare and recognize known attacks. Which sets you get depends on your plan.

    ::picture layers

    A custom rule is an expression and an action. With the action Block, this one closes the admin pages to everybody outside one network.

    ::example custom-rule

    nginx can demonstrate the first two kinds. Here it closes `/admin`, and lets each address search six times a minute, with a **burst** of two extra requests.

    ::example limits

    The admin page gets `403 Forbidden`. Three searches pass, and the rest get `429 Too Many Requests` without costing the database anything.

    A rule can also block real customers, which is a **false positive**. Begin with the action Log if your plan has it, or with a challenge on pages, and read the security events before you block. API clients cannot solve a challenge. A WAF also does not replace authentication or input validation in the application.
  ar: |
    كل طلب يمر بخادم edge على أي حال، فهو أرخص مكان لرفض الطلبات غير المرغوبة. يفحص **جدار حماية تطبيقات الويب (WAF)** كل طلب HTTP، فيسمح به أو يحظره أو يطلب من المتصفح اجتياز **تحدٍّ** (challenge). وتطبّق Cloudflare ثلاثة أنواع من القواعد بهذا الترتيب:

    - **القواعد المخصصة** (custom rules) شروط تكتبها أنت، مثل «صفحات الإدارة للمكتب فقط».
    - **قواعد تحديد المعدل** (rate limiting) تعدّ طلبات كل عميل، وتحمي المسارات المكلفة أو الحساسة كالبحث وتسجيل الدخول.
    - **القواعد المُدارة** (managed rules) تحدّثها Cloudflare وتتعرف على الهجمات المعروفة. والمتاح منها يتوقف على اشتراكك.

    ::picture layers

    القاعدة المخصصة تعبير وإجراء. ومع الإجراء Block تغلق القاعدة التالية صفحات الإدارة أمام كل من هو خارج شبكة واحدة.

    ::example custom-rule

    ويمكن عرض النوعين الأولين في nginx. فهو هنا يغلق `/admin`، ويسمح لكل عنوان بست عمليات بحث في الدقيقة، مع **دفعة** (burst) من طلبين إضافيين.

    ::example limits

    تتلقى صفحة الإدارة `403 Forbidden`. وتمر ثلاث عمليات بحث، ويتلقى الباقي `429 Too Many Requests` دون أن يكلّف قاعدة البيانات شيئًا.

    وقد تحظر القاعدة زبائن حقيقيين، وهذا **إنذار كاذب** (false positive). فابدأ بالإجراء Log إن أتاحه اشتراكك، أو بتحدٍّ على الصفحات، واقرأ الأحداث الأمنية قبل أن تحظر. وعملاء الـ API لا يستطيعون اجتياز التحدي. ثم إن الـ WAF لا يغني عن المصادقة وفحص المدخلات في التطبيق.
mistake:
  en: Leaving the origin open to the whole internet. Anybody who knows its address bypasses the WAF. Let the origin's firewall accept web traffic from the CDN only.
  ar: ترك المصدر مفتوحًا للإنترنت كله، فيتجاوز الـ WAF كلُّ من يعرف عنوانه. اجعل جدار الحماية عند المصدر لا يقبل حركة الويب إلا من شبكة CDN.
slides:
  - picture: layers
    say:
      en: The edge is the cheapest place to reject a request. A **WAF** allows, blocks or challenges each one.
      ar: خادم edge أرخص مكان لرفض الطلب. ويسمح **WAF** بالطلب أو يحجبه أو يختبره بتحدٍّ.
  - example: custom-rule
    title: { en: A custom rule, ar: قاعدة مخصصة }
    say:
      en: This one closes the admin pages to everybody outside one network. A rule can block customers too, so log before you block.
      ar: تغلق هذه القاعدة صفحات الإدارة أمام من هم خارج شبكة واحدة. وقد تحجب القاعدة زبائن حقيقيين، فسجّل قبل أن تحجب.
  - example: limits
    title: { en: Block and limit, ar: احجب وحدّد المعدل }
    say:
      en: A closed page gets `403`, and too many searches get `429`. Neither costs the database anything.
      ar: الصفحة المغلقة ترد بـ `403`، والبحث الزائد بـ `429`. ولا يكلّف أيٌّ منهما قاعدة البيانات شيئًا.
notes:
  en: Let the class predict how many searches pass. Three do, the first one and the burst of two. Then ask who suffers from a strict limit per address. An office or a mobile network does, where many people share one address.
  ar: دع المتدربين يتوقعون كم عملية بحث تمر. تمر ثلاث، الأولى ومعها دفعة من اثنتين. ثم اسأل من يتضرر من حدّ صارم لكل عنوان. يتضرر مكتب أو شبكة جوال يتشارك فيها كثيرون عنوانًا واحدًا.
pictures:
  layers:
    caption:
      en: A request reaches the cache and the origin only after it has passed all three kinds of rule.
      ar: لا يصل الطلب إلى الـ cache والمصدر إلا بعد اجتياز الأنواع الثلاثة من القواعد.
    boxes:
      rows:
        - a: { en: Custom rules, ar: القواعد المخصصة }
          b: { en: Rate limiting, ar: تحديد المعدل }
          c: { en: Managed rules, ar: القواعد المُدارة }
          d: { say: { en: Cache and origin, ar: الـ cache والمصدر }, tone: good }
        - { x: { say: { en: Blocked at the edge, ar: محظور عند خادم edge }, tone: bad } }
      arrows:
        - { from: a, to: b }
        - { from: b, to: c }
        - { from: c, to: d }
        - { from: a, to: x, dashed: true }
        - { from: b, to: x, dashed: true }
        - { from: c, to: x, dashed: true }
examples:
  custom-rule:
    name: Cloudflare custom rule
    file: |
      starts_with(http.request.uri.path, "/admin")
      and not ip.src in {203.0.113.0/24}
    unchecked: Only Cloudflare evaluates its rule language, and the lab has no account.
  limits:
    nginx: |
      limit_req_zone $binary_remote_addr zone=search:1m rate=6r/m;
      limit_req_status 429;
      server {
        listen {{listen}};
        location /admin { allow 203.0.113.0/24; deny all; }
        location /api/search {
          limit_req zone=search burst=2 nodelay;
          proxy_pass http://{{app-1}};
        }
      }
    then: |
      ask() { curl -s -o /dev/null -w "%{http_code} $1\n" "http://{{listen}}$1"; }
      ask /admin
      for i in 1 2 3 4 5; do ask '/api/search?for=tea'; done
    expect: ['^403 /admin\n(200 .*\n){3}429 .*\n429 ']
