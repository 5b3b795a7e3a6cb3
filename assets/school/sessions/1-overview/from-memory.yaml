minutes: 10
lights: [visitor, cdn, nginx, apps, redis-primaries, redis-replicas, mongo-primary, mongo-secondaries]
title: { en: Draw it from memory, ar: ارسمها من الذاكرة }
text:
  en: |
    During an incident you will not have time to look up the architecture. Take a sheet of paper, look away from the screen, and spend five minutes on these tasks:

    1. Draw every kind of server, and write down how many of each there are.
    2. Draw the way of a read that misses every cache, and the way of an order.
    3. Beside each kind, note what a visitor notices when one of its servers stops.

    Then compare your sheet with a neighbour's, and with this table.

    | What stops | How many there are | What a visitor notices |
    | --- | --- | --- |
    | One CDN location | Hundreds | Almost nothing, because another location takes over. |
    | The load balancer | 1 | The shop is unreachable. |
    | An application server | 4 | At most, the requests that it was working on fail. |
    | A Redis primary | 3 | Pages are slower until its replica has taken over. |
    | A Redis replica | 3 | Nothing, but its primary now has no stand-in. |
    | The MongoDB primary | 1 | Orders and uncached pages wait for some seconds, until there is a new primary. |
    | A MongoDB secondary | 2 | Nothing, but the loss of one more member would stop all writes. |

    Two rows say "nothing, but". Those failures are dangerous because no visitor reports them, and the second failure then causes an outage. Finding them is the job of monitoring, the subject of session 6.
  ar: |
    لن تجد أثناء الحادثة وقتًا لمراجعة البنية. خذ ورقة، وابتعد بنظرك عن الشاشة، وخصص خمس دقائق لهذه المهام:

    1. ارسم كل نوع من الخوادم، واكتب عدد خوادمه.
    2. ارسم طريق قراءة لا تجد نسخة في أي cache، وطريق طلب شراء.
    3. اكتب بجانب كل نوع ما يلاحظه الزائر إذا توقف أحد خوادمه.

    ثم قارن ورقتك بورقة زميلك وبهذا الجدول.

    | ما يتوقف | العدد | ما يلاحظه الزائر |
    | --- | --- | --- |
    | أحد مواقع الـ CDN | مئات | لا يكاد يلاحظ شيئًا، لأن موقعًا آخر يتولى العمل. |
    | الـ load balancer | 1 | يتعذر الوصول إلى المتجر. |
    | خادم تطبيق | 4 | تفشل في أسوأ الأحوال الطلبات التي كان يعالجها. |
    | عقدة primary في Redis | 3 | تبطؤ الصفحات حتى تحل عقدة replica محلها. |
    | عقدة replica في Redis | 3 | لا شيء، لكن عقدة primary صارت بلا بديل. |
    | عضو primary في MongoDB | 1 | تنتظر طلبات الشراء والصفحات التي لا نسخة لها بضع ثوانٍ، حتى يُنتخب primary جديد. |
    | عضو secondary في MongoDB | 2 | لا شيء، لكن فقدان عضو آخر سيوقف الكتابة كلها. |

    في صفين من الجدول عبارة «لا شيء، لكن». وهذه الأعطال خطيرة لأن الزوار لا يبلّغون عنها، ثم يأتي العطل الثاني فيوقف الخدمة. واكتشافها مهمة المراقبة، وهي موضوع الجلسة 6.
mistake:
  en: |
    Drawing an arrow from Redis to MongoDB. They never talk to each other. Both arrows begin at the application servers.
  ar: |
    رسم سهم من Redis إلى MongoDB. لا يتصل أحدهما بالآخر أبدًا، والسهمان كلاهما يبدآن من خوادم التطبيق.
slides:
  - boxes:
      rows:
        - a: { en: 'Every kind of server, and how many', ar: كل نوع من الخوادم وعدده }
          b: { en: 'The way of a read, and of an order', ar: طريق القراءة وطريق طلب الشراء }
          c: { en: What a visitor notices when one stops, ar: ما يلاحظه الزائر إذا توقف أحدها }
    say:
      en: In an incident there is no time to look up the architecture. Take five minutes, and draw these on paper.
      ar: لا وقت أثناء الحادثة للبحث عن البنية. خذ خمس دقائق وارسم هذه على ورقة.
  - lab: platform
    title: { en: Compare your drawing, ar: قارن رسمك }
    say:
      en: Which failures does no visitor notice? A lost replica or secondary. They are dangerous, because the next failure is an outage.
      ar: أي الأعطال لا يلاحظها الزائر؟ فقدان replica أو secondary. وهي خطرة، لأن العطل التالي يقطع الخدمة.
notes:
  en: |
    Read out the three tasks, then blank the projector for five minutes. Have one pair draw their result on the board while the others correct it. Ask which single change would improve availability most. It is a second load balancer.
  ar: |
    اقرأ المهام الثلاث، ثم أطفئ شاشة العرض خمس دقائق. اطلب من متدربَين رسم نتيجتهما على السبورة، ودع البقية يصححونها. واسأل: أي تغيير واحد يرفع التوافر أكثر من غيره؟ إضافة load balancer ثانٍ.
